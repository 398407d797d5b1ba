# Joins a streams group and stays in it (KIP-1071). A null field has not changed since the member's last heartbeat.
api 88 StreamsGroupHeartbeat versions 0-1 flexible 0+

request
  groupId                   string
  memberId                  string
  memberEpoch               int32                  # 0 to join, -1 to leave, -2 for a static member that will return
  endpointInformationEpoch  int32                  # as in the last response
  instanceId                string?        = null
  rackId                    string?        = null
  rebalanceTimeoutMs        int32          = -1
  topology                  Topology?      = null  # only to join
    epoch                   int32
    subtopologies           []Subtopology
      subtopologyId         string
      sourceTopics          []string
      sourceTopicRegex      []string
      stateChangelogTopics  []TopicInfo
        name                string
        partitions          int32                  # 0 lets the broker decide
        replicationFactor   int16                  # 0 for the broker's default
        topicConfigs        []KeyValue
          key               string
          value             string
      repartitionSinkTopics    []string
      repartitionSourceTopics  []TopicInfo
      copartitionGroups     []CopartitionGroup     # indexes into the subtopology's lists
        sourceTopics        []int16
        sourceTopicRegex    []int16
        repartitionSourceTopics  []int16
  activeTasks               []TaskIds?     = null
    subtopologyId           string
    partitions              []int32
  standbyTasks              []TaskIds?     = null
  warmupTasks               []TaskIds?     = null
  processId                 string?        = null
  userEndpoint              Endpoint?      = null
    host                    string
    port                    uint16
  clientTags                []KeyValue?    = null
  taskOffsets               []TaskOffset?  = null
    subtopologyId           string
    partition               int32
    offset                  int64
  taskEndOffsets            []TaskOffset?  = null
  shutdownApplication       bool

response
  throttleTimeMs            int32
  errorCode                 int16
  errorMessage              string?        = null
  memberId                  string
  memberEpoch               int32
  heartbeatIntervalMs       int32
  acceptableRecoveryLagLegacy  int32       0
  taskOffsetIntervalMs      int32
  acceptableRecoveryLag     int64          1+ = -1 ignorable
  status                    []Status?
    statusCode              int8
    statusDetail            string
  activeTasks               []TaskIds?     = null
    subtopologyId           string
    partitions              []int32
  standbyTasks              []TaskIds?     = null
  warmupTasks               []TaskIds?     = null
  topologyDescriptionRequired  bool        1+      # asks for a StreamsGroupTopologyDescriptionUpdate
  endpointInformationEpoch  int32
  partitionsByUserEndpoint  []EndpointToPartitions?  = null
    userEndpoint            Endpoint
      host                  string
      port                  uint16
    activePartitions        []TopicPartition
      topic                 string
      partitions            []int32
    standbyPartitions       []TopicPartition
