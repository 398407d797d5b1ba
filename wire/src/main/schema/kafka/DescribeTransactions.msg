# The state of transactional ids at their coordinator (KIP-664).
api 65 DescribeTransactions versions 0 flexible 0+

request
  transactionalIds  []string
  includeAuthorizedOperations bool tag 10000   # Flotilla's own, for the console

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
    authorizedOperations    int32 = -2147483648 tag 10000   # on the transactional id, as in KIP-430; only if asked for
