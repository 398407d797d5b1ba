# The records that this broker, as their leader, let expire before a group had finished them.
api 32171 DescribeExpired versions 0 flexible 0+ forCommands

request
  groupId  string

response
  errorCode  int16
  topics     []Topic   # those that the sender may describe
    name     string
    records  int64     # offsets, so transaction markers between the records count
    ageMs    int64     # since the last such deletion
