using System.Net;
using System.Text;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.Processes;

/// <summary>A node sends its traces to a collector of OpenTelemetry.</summary>
public sealed class CollectorSpecs
{
    [Theory]
    [InlineData("OTEL_EXPORTER_OTLP_HEADERS", "garbage")]
    [InlineData("OTEL_EXPORTER_OTLP_PROTOCOL", "http/json")]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task With_a_wrong_variable_a_node_warns_and_runs_without_traces(string name, string value)
    {
        await using var cluster = ProcessCluster.Prepare(1);
        cluster.Variables["OTEL_EXPORTER_OTLP_ENDPOINT"] = $"http://127.0.0.1:{FreePort.Next()}";
        cluster.Variables[name] = value;

        cluster.Start(1);

        await cluster.Leader();
        await cluster[1].WaitForOutput("so no traces are sent");
    }

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task A_collector_gets_the_spans_of_a_write_with_the_service_that_the_variables_name()
    {
        var address = $"http://127.0.0.1:{FreePort.Next()}/";
        using var collector = new HttpListener { Prefixes = { address } };
        collector.Start();
        await using var cluster = ProcessCluster.Prepare(1);
        cluster.Variables["OTEL_EXPORTER_OTLP_ENDPOINT"] = address;
        cluster.Variables["OTEL_EXPORTER_OTLP_PROTOCOL"] = "http/protobuf";
        cluster.Variables["OTEL_SERVICE_NAME"] = "orders-store";
        cluster.Variables["OTEL_BSP_SCHEDULE_DELAY"] = "100";
        cluster.Start(1);

        (await cluster.Put(await cluster.Leader(), "ana", "4")).EnsureSuccessStatusCode();

        // Protobuf has these texts as they are.
        List<string> missing = ["orders-store", "node-1", "PUT /v1/kv/{key}", "raft.journal.write", "raft.apply"];
        using var limit = new CancellationTokenSource(ProcessCluster.MaxWait);
        while (missing.Count > 0)
        {
            var export = await collector.GetContextAsync().WaitAsync(limit.Token);
            using var body = new StreamReader(export.Request.InputStream, Encoding.Latin1);
            var text = await body.ReadToEndAsync();
            Assert.Equal("/v1/traces", export.Request.Url!.AbsolutePath);
            missing.RemoveAll(part => text.Contains(part, StringComparison.Ordinal));
            export.Response.Close();
        }
    }
}
