# A partition's leader asks what became of transactions that have been open in its log for long. The log knows only
# producer ids, which do not tell the coordinator, so the leader asks every broker that leads a part of
# __transaction_state.
api 32040 TransactionOutcomes versions 0 flexible 0+

request
  transactions   []Transaction
    producerId     int64
    producerEpoch  int16
    topic          string
    partition      int32

response
  errorCode   int16
  partitions  []int32   # the partitions of __transaction_state that the answer covers
  outcomes    []int8    # for each transaction: 0 producer unknown here, 1 in progress, 2 commit, 3 abort
