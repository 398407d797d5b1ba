# The Raft group of a partition: leader, voters and observers with how far each has come (KIP-595).
api 55 DescribeQuorum versions 0-2 flexible 0+ onController

request
  topics              []Topic
    topicName         string
    partitions        []Partition
      partitionIndex  int32

response
  errorCode                    int16
  errorMessage                 string?      2+ ignorable
  topics                       []Topic
    topicName                  string
    partitions                 []Partition
      partitionIndex           int32
      errorCode                int16
      errorMessage             string?      2+ ignorable
      leaderId                 int32
      leaderEpoch              int32
      highWatermark            int64
      currentVoters            []Replica
        replicaId              int32
        replicaDirectoryId     uuid         2+
        logEndOffset           int64
        lastFetchTimestamp     int64        1+ = -1 ignorable
        lastCaughtUpTimestamp  int64        1+ = -1 ignorable
      observers                []Replica
  nodes                        []Node       2+
    nodeId                     int32
    listeners                  []Listener
      name                     string
      host                     string
      port                     uint16
