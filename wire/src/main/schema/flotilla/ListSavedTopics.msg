# Lists one page of the topics in the object store that this cluster could restore. Any broker answers.
# Needs ALTER on the cluster, or the rights to undo the deletion of the named topic.
api 32070 ListSavedTopics versions 0 flexible 0+ forCommands
request
  cursor           string          # empty for the first page
  withDeleted      bool  tag 0     # also deleted topics in their waiting time
  forRescue        bool  tag 20    # the sources of RescueTopic instead, which include live topics and ended backups
  name             string tag 21   # a sender without ALTER on the cluster gets only this cluster's topics of this name
response
  errorCode        int16
  errorMessage     string? = null
  cursor           string? = null  # of the next page; null after the last
  topics           []Topic
    clusterId      string
    topicId        uuid
    name           string
    savedMs        int64           # when its settings were last saved
    backupId       uuid  tag 0     # zero if its cluster saved only tiered topics
    deletedMs      int64 tag 1     # 0 unless it was deleted, and for a moment after
    own            bool  tag 2     # this cluster has it, or deleted it
  problems         []string        # saved topics that cannot be read
  clusters         []Cluster tag 0 # the other clusters that have saved their state
    clusterId      string
    backupId       uuid
    savedMs        int64           # 0 if the state cannot be read
    topics         int32
  formatVersion    int32 tag 1     # this cluster's; 0 from a release before version 5
  limited          bool  tag 21    # the sender lacks ALTER on the cluster
  progress         string tag 30   # as in RestoreTopic
