# Adds what this cluster lacks of another cluster's saved state, and overwrites nothing.
# Answered by the metadata leader. Needs ALTER on the cluster.
api 32074 RestoreCluster versions 0 flexible 0+ forCommands onController

request
  clusterId          string
  backupId           uuid
  beforeTopics       bool          # restore users, ACLs and the cluster's settings
  afterTopics        bool          # restore the rest. With neither, the request changes nothing
  supersededMs       int64 tag 0   # as in RestoreTopic
  cutMs              int64 tag 1   # from DescribeCut: answer with the topics of this cut. Fails if it has mirrors

response
  errorCode          int16
  errorMessage       string? = null
  savedMs            int64
  offsetsSavedMs     int64         # of the newest saved offsets; 0 without any
  parts              []Part
    kind             string
    saved            int32
    missing          int32         # in this cluster, after this request
  topics             []Topic       # for the caller to restore or create
    name             string
    topicId          uuid
    partitions       int32
    replicationFactor int16
    configs          []Config
      name           string
      value          string
    saved            bool          # its records too
  leftOut            []string      # what no restore brings back
  problems           []string
  progress           string tag 30 # as in RestoreTopic

# Merges another cluster's saved schemas into the registry, and reserves the ids that it may have given since.
# Any broker answers. Needs ALTER on the cluster. POLICY_VIOLATION if an id names two schemas.
api 32075 RestoreSchemas versions 0 flexible 0+ forCommands

request
  clusterId          string
  backupId           uuid          # zero if it saved only tiered topics
  topicId            uuid          # of its _schemas; zero if that is not listed
  dryRun             bool
  beforeRecovery     bool  tag 0   # as in RestoreTopic
  supersededMs       int64 tag 1   # as in RestoreTopic

response
  errorCode          int16
  errorMessage       string? = null
  served             bool          # false if this broker does not serve the registry; it did nothing then
  servingBrokers     []int32       # those to ask instead
  saved              int32         # versions
  added              int32
  warnings           []string
  problems           []string
