# How much the topics of each topic rule use, as the metadata leader counts it. Needs DESCRIBE on the cluster.
api 32260 DescribeTopicRules versions 0 flexible 0+ forCommands onController
request
response
  errorCode        int16
  errorMessage     string? = null
  rules            []Rule        # in the order of topic.rules
    match          string
    topics         int32
    partitions     int64
    maxPartitions  int64   = -1  # total-partitions; -1: none
    bytes          int64         # what the topics' settings allow, on all replicas
    maxBytes       int64   = -1  # total-size; -1: none
    unlimited      int32         # topics that nothing deletes by size or compacts; they add no bytes
    members        []Topic       # only with total-size, to ask the brokers for their real sizes
      name         string
      partitions   int32
