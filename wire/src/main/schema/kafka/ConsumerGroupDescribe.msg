# Consumer groups (KIP-848) with their members. 1 adds each member's protocol (KIP-1099).
api 69 ConsumerGroupDescribe versions 0-1 flexible 0+

request
  groupIds                     []string
  includeAuthorizedOperations  bool

response
  throttleTimeMs            int32
  groups                    []Group
    errorCode               int16
    errorMessage            string?     = null
    groupId                 string
    groupState              string
    groupEpoch              int32
    assignmentEpoch         int32
    assignorName            string
    members                 []Member
      memberId              string
      instanceId            string?     = null
      rackId                string?     = null
      memberEpoch           int32
      clientId              string
      clientHost            string
      subscribedTopicNames  []string
      subscribedTopicRegex  string?     = null
      assignment            Assignment
        topicPartitions     []Topic
          topicId           uuid
          topicName         string
          partitions        []int32
      targetAssignment      Assignment
      memberType            int8        1+ = -1 ignorable  # 0 classic, 1 consumer
    authorizedOperations    int32       = -2147483648
