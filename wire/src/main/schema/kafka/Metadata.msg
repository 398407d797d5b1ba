# Brokers, topics, and who leads which partition. 7 adds leader epochs, 10 topic ids in answers, 12 asks by topic id,
# 13 an error for the request as a whole.
api 3 Metadata versions 0-13 flexible 9+

request
  topics                              []Topic?1+  # null for all; in version 0, the empty list
    topicId                           uuid        10+  ignorable
    name                              string?10+
  allowAutoTopicCreation              bool        4+   = true
  includeClusterAuthorizedOperations  bool        8-10
  includeTopicAuthorizedOperations    bool        8+
  includeDeadLetters                  bool        9+ tag 10000 ignorable   # Flotilla's own, for its tools and links: "all" includes the built-in dead-letter topics

response
  throttleTimeMs               int32        3+   ignorable
  brokers                      []Broker
    nodeId                     int32
    host                       string
    port                       int32
    rack                       string?      1+   = null ignorable
  clusterId                    string?      2+   = null ignorable
  controllerId                 int32        1+   = -1 ignorable
  topics                       []Topic
    errorCode                  int16
    name                       string?12+                       # null where an unknown id was asked for
    topicId                    uuid         10+  ignorable
    isInternal                 bool         1+   ignorable
    partitions                 []Partition
      errorCode                int16
      partitionIndex           int32
      leaderId                 int32
      leaderEpoch              int32        7+   = -1 ignorable
      replicaNodes             []int32
      isrNodes                 []int32
      offlineReplicas          []int32      5+   ignorable
    topicAuthorizedOperations  int32        8+   = -2147483648  # bits; the default says: not asked for
  clusterAuthorizedOperations  int32        8-10 = -2147483648
  errorCode                    int16        13+  ignorable
