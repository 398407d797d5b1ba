# Adds partitions to a transaction. Clients send up to 3; brokers send 4 and later, which hold many transactions and
# can verify without adding (KIP-890). 2 knows PRODUCER_FENCED, 5 knows TRANSACTION_ABORTABLE.
api 24 AddPartitionsToTxn versions 0-5 flexible 3+

request
  transactions               []Transaction  4+
    transactionalId          string
    producerId               int64
    producerEpoch            int16
    verifyOnly               bool
    topics                   []Topic
      name                   string
      partitions             []int32
    markerTerm               int32          = -1 tag 10000   # the highest coordinator epoch of the producer's markers, if each partition has one; not in Kafka
  v3AndBelowTransactionalId  string         0-3
  v3AndBelowProducerId       int64          0-3
  v3AndBelowProducerEpoch    int16          0-3
  v3AndBelowTopics           []OldTopic     0-3
    name                     string
    partitions               []int32

response
  throttleTimeMs            int32
  errorCode                 int16          4+ ignorable
  resultsByTransaction      []Transaction  4+
    transactionalId         string
    topicResults            []Topic
      name                  string
      resultsByPartition    []Partition
        partitionIndex      int32
        partitionErrorCode  int16
  resultsByTopicV3AndBelow  []OldTopic     0-3
    name                    string
    resultsByPartition      []OldPartition
      partitionIndex        int32
      partitionErrorCode    int16
