# The state of transactional ids at their coordinator (KIP-664).
api 65 DescribeTransactions versions 0 flexible 0+

request
  transactionalIds  []string

response
  throttleTimeMs            int32
  transactionStates         []Transaction
    errorCode               int16
    transactionalId         string
    transactionState        string
    transactionTimeoutMs    int32
    transactionStartTimeMs  int64
    producerId              int64
    producerEpoch           int16
    topics                  []Topic
      topic                 string
      partitions            []int32
