# The transactional ids that a broker coordinates (KIP-664). 1 filters by duration, 2 by a pattern for the id.
api 66 ListTransactions versions 0-2 flexible 0+

request
  stateFilters            []string
  producerIdFilters       []int64
  durationFilter          int64     1+ = -1
  transactionalIdPattern  string?   2+ = null

response
  throttleTimeMs       int32
  errorCode            int16
  unknownStateFilters  []string
  transactionStates    []Transaction
    transactionalId    string
    producerId         int64
    transactionState   string
