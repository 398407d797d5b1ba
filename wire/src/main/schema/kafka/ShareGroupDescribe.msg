# Share groups with their members (KIP-932).
api 77 ShareGroupDescribe versions 1 flexible 0+

request
  groupIds                     []string
  includeAuthorizedOperations  bool

response
  throttleTimeMs            int32
  groups                    []Group
    errorCode               int16
    errorMessage            string?  = null
    groupId                 string
    groupState              string
    groupEpoch              int32
    assignmentEpoch         int32
    assignorName            string
    members                 []Member
      memberId              string
      rackId                string?  = null
      memberEpoch           int32
      clientId              string
      clientHost            string
      subscribedTopicNames  []string
      assignment            Assignment
        topicPartitions     []Topic
          topicId           uuid
          topicName         string
          partitions        []int32
    authorizedOperations    int32    = -2147483648  # bits; the default says: not asked for
