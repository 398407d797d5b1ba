# Acquires records for a member of a share group, and carries its acknowledgements (KIP-932). 2 adds the record-limit mode (KIP-1206)
# and renewals (KIP-1222).
api 78 ShareFetch versions 1-2 flexible 0+

request
  groupId                     string?                     = null
  memberId                    string?
  shareSessionEpoch           int32                       # 0 opens a session, -1 closes it
  maxWaitMs                   int32
  minBytes                    int32
  maxBytes                    int32                       = 2147483647
  maxRecords                  int32
  batchSize                   int32                       # records per acquired range that suit the client
  shareAcquireMode            int8                    2+  ignorable  # 0 whole batches, 1 at most maxRecords
  isRenewAck                  bool                    2+
  topics                      []Topic
    topicId                   uuid
    partitions                []Partition
      partitionIndex          int32
      acknowledgementBatches  []AcknowledgementBatch
        firstOffset           int64
        lastOffset            int64
        acknowledgeTypes      []int8                      # one for all offsets, or one each: 0 gap, 1 accept, 2 release, 3 reject, 4 renew
  forgottenTopicsData         []ForgottenTopic
    topicId                   uuid
    partitions                []int32

response
  throttleTimeMs               int32
  errorCode                    int16
  errorMessage                 string?            = null
  acquisitionLockTimeoutMs     int32
  responses                    []Topic
    topicId                    uuid
    partitions                 []Partition
      partitionIndex           int32
      errorCode                int16
      errorMessage             string?            = null
      acknowledgeErrorCode     int16
      acknowledgeErrorMessage  string?            = null
      currentLeader            Leader
        leaderId               int32
        leaderEpoch            int32
      records                  records
      acquiredRecords          []AcquiredRecords
        firstOffset            int64
        lastOffset             int64
        deliveryCount          int16
  nodeEndpoints                []NodeEndpoint
    nodeId                     int32
    host                       string
    port                       int32
    rack                       string?            = null
