# Acknowledges records that a member of a share group has acquired (KIP-932). 2 adds renewals (KIP-1222).
api 79 ShareAcknowledge versions 1-2 flexible 0+

request
  groupId                     string?                     = null
  memberId                    string?
  shareSessionEpoch           int32                       # -1 closes the session
  isRenewAck                  bool                    2+
  topics                      []Topic
    topicId                   uuid
    partitions                []Partition
      partitionIndex          int32
      acknowledgementBatches  []AcknowledgementBatch
        firstOffset           int64
        lastOffset            int64
        acknowledgeTypes      []int8                      # as in ShareFetch

response
  throttleTimeMs            int32
  errorCode                 int16
  errorMessage              string?             = null
  acquisitionLockTimeoutMs  int32           2+  ignorable
  responses                 []Topic
    topicId                 uuid
    partitions              []Partition
      partitionIndex        int32
      errorCode             int16
      errorMessage          string?             = null
      currentLeader         Leader
        leaderId            int32
        leaderEpoch         int32
  nodeEndpoints             []NodeEndpoint
    nodeId                  int32
    host                    string
    port                    int32
    rack                    string?             = null
