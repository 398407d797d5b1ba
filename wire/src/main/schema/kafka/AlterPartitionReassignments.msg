# Moves partitions to other replicas, or cancels the move (replicas null). KIP-455.
api 45 AlterPartitionReassignments versions 0-1 flexible 0+ onController

request
  timeoutMs                     int32           = 60000
  allowReplicationFactorChange  bool         1+ = true
  topics                        []Topic
    name                        string
    partitions                  []Partition
      partitionIndex            int32
      replicas                  []int32?        = null  # null to cancel

response
  throttleTimeMs                int32
  allowReplicationFactorChange  bool         1+ = true ignorable
  errorCode                     int16
  errorMessage                  string?
  responses                     []Topic
    name                        string
    partitions                  []Partition
      partitionIndex            int32
      errorCode                 int16
      errorMessage              string?
