# Stores a group's progress as part of a transaction. 3 names the member (KIP-447), 4 knows TRANSACTION_ABORTABLE, and
# 5 also adds the group's partition to the transaction (KIP-890).
api 28 TxnOffsetCommit versions 0-5 flexible 3+

request
  transactionalId           string
  groupId                   string
  producerId                int64
  producerEpoch             int16
  generationId              int32        3+ = -1
  memberId                  string       3+
  groupInstanceId           string?      3+ = null
  topics                    []Topic
    name                    string
    partitions              []Partition
      partitionIndex        int32
      committedOffset       int64
      committedLeaderEpoch  int32        2+ = -1 ignorable
      committedMetadata     string?

response
  throttleTimeMs      int32
  topics              []Topic
    name              string
    partitions        []Partition
      partitionIndex  int32
      errorCode       int16
