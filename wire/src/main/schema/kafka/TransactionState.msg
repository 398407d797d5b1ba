# The records of __transaction_state. Key and value are each preceded by an int16: before a key, its type, which is 0;
# before a value, its version. A null value removes the transactional id.
data TransactionLogKey versions 0
  transactionalId  string

# The whole state of a transactional id; each record replaces the one before.
data TransactionLogValue versions 0-1 flexible 1+
  producerId                        int64
  previousProducerId                int64     1+ = -1 tag 0
  nextProducerId                    int64     1+ = -1 tag 1
  producerEpoch                     int16
  nextProducerEpoch                 int16     1+ = -1 tag 3
  transactionTimeoutMs              int32
  transactionStatus                 int8
  transactionPartitions             []Topic?
    topic                           string
    partitionIds                    []int32
  transactionLastUpdateTimestampMs  int64
  transactionStartTimestampMs       int64
  clientTransactionVersion          int16     1+ tag 2
  reservedPartitions                []Reserved  1+ tag 10000   # may have batches of the ongoing or next transaction; not in Kafka
    topic                           string
    partitionIds                    []int32
