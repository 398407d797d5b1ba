# Joins a share group, and stays in it (KIP-932).
api 76 ShareGroupHeartbeat versions 1 flexible 0+

request
  groupId               string
  memberId              string
  memberEpoch           int32              # 0 to join, -1 to leave
  rackId                string?    = null
  subscribedTopicNames  []string?  = null  # null if unchanged

response
  throttleTimeMs       int32
  errorCode            int16
  errorMessage         string?      = null
  memberId             string?      = null
  memberEpoch          int32
  heartbeatIntervalMs  int32
  assignment           Assignment?  = null  # null if unchanged
    topicPartitions    []Topic
      topicId          uuid
      partitions       []int32
