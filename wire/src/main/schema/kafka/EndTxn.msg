# Commits or aborts a transaction. 2 knows PRODUCER_FENCED, 4 knows TRANSACTION_ABORTABLE. 5 raises the producer's epoch
# with every transaction and returns the next id and epoch (KIP-890).
api 26 EndTxn versions 0-5 flexible 3+

request
  transactionalId  string
  producerId       int64
  producerEpoch    int16
  committed        bool

response
  throttleTimeMs  int32
  errorCode       int16
  producerId      int64  5+ = -1 ignorable
  producerEpoch   int16  5+ = -1 ignorable
