# Creates a topic under a new name from what the object store holds of another, which may still exist. Repeating it changes nothing.
# Answered by the metadata leader. Needs READ on the source. It also needs ALTER on the cluster, or for a source in this cluster
# DELETE on the source, and CREATE and WRITE on the new name.
api 32130 RescueTopic versions 0 flexible 0+ forCommands onController
request
  name               string        # of the source
  clusterId          string
  topicId            uuid          # in that cluster
  newName            string
  withDeleted        bool
  replicationFactor  int16 = -1    # -1: as saved
  dryRun             bool
  retentionMs        int64 = -1 tag 0  # of the new topic
  retentionBytes     int64 = -1 tag 1
  supersededMs       int64 tag 2   # as in RestoreTopic; the highest value stands for the last superseded history
  cutMs              int64 tag 3   # from DescribeCut: restore the partitions as they were at this cut, or fail
  withSettings       bool  tag 4   # with cutMs: take the source's settings at the cut, except those that feed a table or stop uploads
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
  limitsRetention    bool tag 0    # the request set a retention
  cutMs              int64 tag 1   # as in the request
  givenUp            int64 tag 2   # as in RestoreTopic
  givenUpEstimated   bool  tag 3   # likewise
  progress           string tag 30 # as in RestoreTopic
