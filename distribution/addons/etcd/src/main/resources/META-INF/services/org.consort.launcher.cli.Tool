org.consort.etcd.cli.EtcdTool
