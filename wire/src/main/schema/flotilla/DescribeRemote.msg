# What one broker knows of the object store. Without DESCRIBE on the cluster, the sender gets only the topics that it may describe,
# and no problem.
api 32073 DescribeRemote versions 0 flexible 0+ forCommands
request
  topicIds         []uuid
response
  errorCode        int16
  problem          string? = null  # why its last call to the store failed
  partitions       []Partition     # the tiered partitions of these topics of which it has a replica
    topicId        uuid
    partition      int32
    bytes          int64           # of their objects
    localOnlyBytes int64 = -1 tag 0  # of the records that no object holds yet
