# What one broker knows of the object store. Needs DESCRIBE on the cluster.
api 32073 DescribeRemote versions 0 flexible 0+
request
  topicIds         []uuid
response
  errorCode        int16
  problem          string? = null  # why its last call to the store failed
  partitions       []Partition     # the tiered partitions of these topics that it leads
    topicId        uuid
    partition      int32
    bytes          int64           # of their objects
