# The records of __share_group_state. Key and value are each preceded by an int16: before a key, its type, which is 0;
# before a value, its version. A null value removes the share partition.
data ShareSnapshotKey versions 0
  groupId    string
  topicId    uuid
  partition  int32

# The whole state of a share partition; each record replaces the one before.
data ShareSnapshotValue versions 0 flexible 0+
  snapshotEpoch          int32
  stateEpoch             int32
  leaderEpoch            int32
  startOffset            int64
  deliveryCompleteCount  int32    = -1 tag 0
  createTimestamp        int64
  writeTimestamp         int64
  stateBatches           []Batch
    firstOffset          int64
    lastOffset           int64
    deliveryState        int8
    deliveryCount        int16
  topicPartitions        int32    tag 10000   # how many the topic had when this state was created, or 0; not in Kafka
  copyRound              int64    tag 10001   # of the mirror link that copied this state, or 0; not in Kafka
  newest                 bytes?   = null tag 10002   # of a copied state: the source's later one, as a ShareSnapshotValue; not in Kafka
  partitionTerm          int32    tag 10003   # the partition's term when the state was read or set; negated if it had no leader; or 0; not in Kafka
