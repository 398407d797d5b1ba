# Stores a group's progress as part of a transaction. 3 names the member (KIP-447), 4 knows TRANSACTION_ABORTABLE,
# 5 also adds the group's partition to the transaction (KIP-890), and 6 has topic ids instead of names (KIP-1319).
api 28 TxnOffsetCommit versions 0-6 flexible 3+

request
  transactionalId            string
  groupId                    string
  producerId                 int64
  producerEpoch              int16
  generationIdOrMemberEpoch  int32        3+ = -1
  memberId                   string       3+
  groupInstanceId            string?      3+ = null
  topics                     []Topic
    name                     string       0-5 ignorable
    topicId                  uuid         6+ ignorable
    partitions               []Partition
      partitionIndex         int32
      committedOffset        int64
      committedLeaderEpoch   int32        2+ = -1 ignorable
      committedMetadata      string?

response
  throttleTimeMs      int32
  topics              []Topic
    name              string       0-5 ignorable
    topicId           uuid         6+ ignorable
    partitions        []Partition
      partitionIndex  int32
      errorCode       int16
