<?xml version="1.0" encoding="UTF-8"?>
<site xmlns="http://maven.apache.org/SITE/2.0.0" name="Aitta">
  <body>
    <menu name="Aitta">
      <item name="Contents" href="index.html"/>
      <item name="Introduction" href="README.html"/>
    </menu>
    <menu name="Build an application">
      <item name="Guarantees" href="guarantees.html"/>
      <item name="Examples" href="examples.html"/>
      <item name="HTTP API" href="http-api.html"/>
      <item name="Java client" href="java-client.html"/>
      <item name="Python and JavaScript" href="python-and-javascript.html"/>
      <item name="Testing an application" href="testing.html"/>
      <item name="Redis" href="redis.html"/>
      <item name="Command line" href="command-line.html"/>
    </menu>
    <menu name="Run a cluster">
      <item name="Installation" href="installation.html"/>
      <item name="Operations" href="operations.html"/>
      <item name="Backups" href="backups.html"/>
      <item name="Replicas and regions" href="regions.html"/>
      <item name="Docker and Kubernetes" href="containers.html"/>
      <item name="Configuration" href="configuration.html"/>
      <item name="Security" href="security.html"/>
      <item name="Sharing a cluster" href="tenants.html"/>
      <item name="Quotas" href="quotas.html"/>
      <item name="Metrics" href="metrics.html"/>
      <item name="Troubleshooting" href="troubleshooting.html"/>
      <item name="Compatibility" href="compatibility.html"/>
      <item name="Changelog" href="changelog.html"/>
      <item name="Benchmarks" href="benchmarks.html"/>
    </menu>
    <menu name="Understand or change Aitta">
      <item name="Dynamo in the code" href="dynamo.html"/>
      <item name="Architecture" href="architecture.html"/>
      <item name="Strong buckets" href="strong-buckets.html"/>
      <item name="Flow control" href="flow-control.html"/>
      <item name="How Aitta uses Pekko" href="pekko.html"/>
      <item name="Glossary" href="glossary.html"/>
      <item name="Contributing" href="contributing.html"/>
    </menu>
  </body>
</site>
