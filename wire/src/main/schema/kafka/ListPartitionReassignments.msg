# Which partitions are being moved (KIP-455).
api 46 ListPartitionReassignments versions 0 flexible 0+ onController

request
  timeoutMs           int32     = 60000
  topics              []Topic?  = null  # null for all
    name              string
    partitionIndexes  []int32

response
  throttleTimeMs        int32
  errorCode             int16
  errorMessage          string?
  topics                []Topic
    name                string
    partitions          []Partition
      partitionIndex    int32
      replicas          []int32
      addingReplicas    []int32
      removingReplicas  []int32
