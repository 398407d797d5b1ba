# Ends transactions in partitions. Coordinators send it, and so do tools that abort a transaction. 2 names the
# transaction protocol, which decides how a partition checks the marker's epoch (KIP-1228).
api 27 WriteTxnMarkers versions 1-2 flexible 1+

request
  markers               []Marker
    producerId          int64
    producerEpoch       int16
    transactionResult   bool        # true commits
    topics              []Topic
      name              string
      partitionIndexes  []int32
    coordinatorEpoch    int32
    transactionVersion  int8     2+ ignorable

response
  markers               []Marker
    producerId          int64
    topics              []Topic
      name              string
      partitions        []Partition
        partitionIndex  int32
        errorCode       int16
