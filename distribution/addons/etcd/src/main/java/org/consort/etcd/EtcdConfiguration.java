package org.consort.etcd;

import org.osgi.service.metatype.annotations.AttributeDefinition;
import org.osgi.service.metatype.annotations.ObjectClassDefinition;

/** The main settings of the front end, for the console. */
@ObjectClassDefinition(
        name = "Consort etcd front end",
        description = "Serves a table to clients of etcd's v3 API. See docs/reference/etcd.md.")
@interface EtcdConfiguration {

    @AttributeDefinition(description = "Name of the group whose database has the keys")
    String group() default "main";

    @AttributeDefinition(description = "Name of the table that has the keys")
    String table() default "etcd";

    @AttributeDefinition(description = "Address to listen on")
    String host() default "127.0.0.1";

    @AttributeDefinition(description = "Port for gRPC and JSON", min = "1", max = "65535")
    int port() default 2379;
}
