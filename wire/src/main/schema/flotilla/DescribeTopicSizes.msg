# The sizes of one broker's replicas, for senders that may not call DescribeLogDirs. Leaves out the topics that they may not describe.
api 32210 DescribeTopicSizes versions 0 flexible 0+ forCommands
request
  topicIds     []uuid
response
  errorCode    int16
  replicas     []Replica
    topicId    uuid
    partition  int32
    bytes      int64    # on disk
  downloads    []Download  # the replicas that a restore is still filling
    topicId    uuid
    partition  int32
    progress   string   # in words
