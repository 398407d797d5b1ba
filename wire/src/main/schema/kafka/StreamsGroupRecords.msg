# The records of a streams group in __consumer_offsets, framed as in ConsumerOffsets.msg.

# Key type 17.
data StreamsGroupMetadataKey versions 0
  groupId  string

data StreamsGroupMetadataValue versions 0 flexible 0+
  epoch                   int32
  metadataHash            int64
  validatedTopologyEpoch  int32      = -1 tag 0
  lastAssignmentConfigs   []Config?  tag 1
    key                   string
    value                 string
  storedDescriptionTopologyEpoch  int32  = -1 tag 2   # what Kafka's plug-in holds; Flotilla has a record for the description itself
  failedDescriptionTopologyEpoch  int32  = -1 tag 3

# Key type 19.
data StreamsGroupMemberMetadataKey versions 0
  groupId   string
  memberId  string

data StreamsGroupMemberMetadataValue versions 0 flexible 0+
  instanceId          string?
  rackId              string?
  clientId            string
  clientHost          string
  rebalanceTimeoutMs  int32      = -1
  topologyEpoch       int32
  processId           string
  userEndpoint        Endpoint?  = null
    host              string
    port              uint16
  clientTags          []KeyValue
    key               string
    value             string

# Key type 20.
data StreamsGroupTargetAssignmentMetadataKey versions 0
  groupId  string

data StreamsGroupTargetAssignmentMetadataValue versions 0 flexible 0+
  assignmentEpoch      int32
  assignmentTimestamp  int64  tag 0 ignorable

# Key type 21.
data StreamsGroupTargetAssignmentMemberKey versions 0
  groupId   string
  memberId  string

data StreamsGroupTargetAssignmentMemberValue versions 0 flexible 0+
  activeTasks      []TaskIds
    subtopologyId  string
    partitions     []int32
  standbyTasks     []TaskIds
  warmupTasks      []TaskIds

# Key type 22.
data StreamsGroupCurrentMemberAssignmentKey versions 0
  groupId   string
  memberId  string

data StreamsGroupCurrentMemberAssignmentValue versions 0 flexible 0+
  memberEpoch                    int32
  previousMemberEpoch            int32
  state                          int8
  activeTasks                    []TaskIds
    subtopologyId                string
    partitions                   []int32
    assignmentEpochs             []int32?  tag 0
  standbyTasks                   []TaskIds
  warmupTasks                    []TaskIds
  activeTasksPendingRevocation   []TaskIds
  standbyTasksPendingRevocation  []TaskIds
  warmupTasksPendingRevocation   []TaskIds

# Key type 23.
data StreamsGroupTopologyKey versions 0
  groupId  string

data StreamsGroupTopologyValue versions 0 flexible 0+
  epoch                      int32
  subtopologies              []Subtopology
    subtopologyId            string
    sourceTopics             []string
    sourceTopicRegex         []string
    stateChangelogTopics     []TopicInfo
      name                   string
      partitions             int32
      replicationFactor      int16
      topicConfigs           []TopicConfig
        key                  string
        value                string
    repartitionSinkTopics    []string
    repartitionSourceTopics  []TopicInfo
    copartitionGroups        []CopartitionGroup
      sourceTopics           []int16
      sourceTopicRegex       []int16
      repartitionSourceTopics  []int16
