# The quotas that can limit the sender. Needs no right.
api 32211 DescribeOwnQuotas versions 0 flexible 0+ forCommands
request
  clientId          string   # also those for this client id; empty for none
response
  errorCode         int16
  mayDescribeAll    bool     # the sender may call DescribeClientQuotas
  quotas            []Quota
    user            string?  # in these three, null if the entity lacks the part, and empty for the default
    clientId        string?
    ip              string?
    key             string
    value           float64
