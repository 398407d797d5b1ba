# Adds a group's partition of __consumer_offsets to a transaction. 2 knows PRODUCER_FENCED, 4 knows TRANSACTION_ABORTABLE.
api 25 AddOffsetsToTxn versions 0-4 flexible 3+

request
  transactionalId  string
  producerId       int64
  producerEpoch    int16
  groupId          string

response
  throttleTimeMs  int32
  errorCode       int16
