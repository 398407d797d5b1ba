# Creates a topic under a new name from what the object store holds of another, which may still exist. Repeating it changes nothing.
# Answered by the metadata leader. Needs ALTER on the cluster, and READ on the source.
api 32130 RescueTopic versions 0 flexible 0+ forCommands onController
request
  name               string        # of the source
  clusterId          string
  topicId            uuid          # in that cluster
  newName            string
  withDeleted        bool
  replicationFactor  int16 = -1    # -1: as saved
  dryRun             bool
response
  errorCode          int16
  errorMessage       string? = null
  existed            bool          # an earlier request created it
  tiered             bool          # it reads the source's objects in place
  partitions         []Partition   # in order
    startOffset      int64
    endOffset        int64
    maxTimestamp     int64         # -1 without records
    bytes            int64
    problems         []string      # name missing objects; once a copied partition has a leader, corrupt ones too
    warnings         []string      # name other offsets that it lacks
