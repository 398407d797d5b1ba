# The records that this broker, as their leader, let expire before a group had finished them.
api 32171 DescribeExpired versions 0 flexible 0+ forCommands

request
  groupId    string
  allGroups  bool tag 0   # answer with losses instead; needs DESCRIBE on the cluster

response
  errorCode  int16
  topics     []Topic   # those that the sender may describe
    name     string
    records  int64     # offsets, so transaction markers between the records count
    ageMs    int64     # since the last such deletion
  losses     []Loss tag 0  # in the topics that the sender may describe; a group may have several entries for one topic
    groupId  string
    topic    string
    expired  int64     # as in records
    deleted  int64     # for a group that this broker coordinates, the offsets from its commits to the log starts
    willSkip int64     # the offsets that those partitions still have; 0 for a share group
