# Describes streams groups: topology, members and tasks (KIP-1071).
api 89 StreamsGroupDescribe versions 0-1 flexible 0+

request
  groupIds                     []string
  includeAuthorizedOperations  bool
  includeTopologyDescription   bool            1+

response
  throttleTimeMs               int32
  groups                       []Group
    errorCode                  int16
    errorMessage               string?         = null
    groupId                    string
    groupState                 string
    groupEpoch                 int32
    assignmentEpoch            int32
    topology                   Topology?       = null
      epoch                    int32
      subtopologies            []Subtopology?  = null
        subtopologyId          string
        sourceTopics           []string
        repartitionSinkTopics  []string
        stateChangelogTopics   []TopicInfo
          name                 string
          partitions           int32
          replicationFactor    int16
          topicConfigs         []KeyValue
            key                string
            value              string
        repartitionSourceTopics  []TopicInfo
    members                    []Member
      memberId                 string
      memberEpoch              int32
      instanceId               string?         = null
      rackId                   string?         = null
      clientId                 string
      clientHost               string
      topologyEpoch            int32
      processId                string
      userEndpoint             Endpoint?       = null
        host                   string
        port                   uint16
      clientTags               []KeyValue
      taskOffsets              []TaskOffset
        subtopologyId          string
        partition              int32
        offset                 int64
      taskEndOffsets           []TaskOffset
      assignment               Assignment
        activeTasks            []TaskIds
          subtopologyId        string
          partitions           []int32
        standbyTasks           []TaskIds
        warmupTasks            []TaskIds
      targetAssignment         Assignment
      isClassic                bool
    authorizedOperations       int32           = -2147483648
    topologyDescription        TopologyDescription?  1+ = null   # as in StreamsGroupTopologyDescriptionUpdate
      subtopologies            []DescribedSubtopology
        subtopologyId          string
        nodes                  []Node
          name                 string
          nodeType             int8
          sourceTopics         []string
          sinkTopic            string?         = null
          stores               []string
          successors           []string
      globalStores             []GlobalStore
        source                 Node
        processor              Node
    topologyDescriptionStatus  int8            1+    # 0 not requested, 1 not stored, 2 error, 3 available
    assignorName               string?         1+ = null ignorable
