# One broker's counters, from which the console draws its charts. Needs DESCRIBE on the cluster.
api 32036 DescribeTraffic versions 0 flexible 0+ forCommands
request
  topicIds         []uuid tag 0  # the topics to count one by one
response
  errorCode        int16
  nanos            int64         # the broker's monotonic clock
  producedBytes    int64         # these three fall when a topic is deleted; all counters start at 0 with the broker
  producedRecords  int64
  fetchedBytes     int64
  commits          []Bucket      # the time from a leader's append to its commit, in rising order
    maxSeconds     float64       # infinite in the last
    count          int64         # of this bucket alone
  topics           []Topic tag 0 # those asked for; none from an older broker
    topicId        uuid
    producedBytes  int64
    fetchedBytes   int64
