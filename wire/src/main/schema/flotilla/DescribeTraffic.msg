# One broker's counters, from which the console draws its charts. Needs DESCRIBE on the cluster.
api 32036 DescribeTraffic versions 0 flexible 0+
request
response
  errorCode        int16
  nanos            int64         # the broker's monotonic clock
  producedBytes    int64         # these three fall when a topic is deleted; all counters start at 0 with the broker
  producedRecords  int64
  fetchedBytes     int64
  commits          []Bucket      # the time from a leader's append to its commit, in rising order
    maxSeconds     float64       # infinite in the last
    count          int64         # of this bucket alone
