org.consort.standby.CandidateTool
