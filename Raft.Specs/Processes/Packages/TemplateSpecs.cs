using System.Collections.Concurrent;
using System.Net;
using System.Text.RegularExpressions;
using Raft.Specs.Rules.Docs;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.Processes.Packages;

/// <summary>The services that <c>dotnet new raft</c> creates from the packed template, outside the clone.</summary>
[Collection("processes")]
public sealed partial class TemplateSpecs : IDisposable
{
    // Neither name is valid as it stands both in C# and in Kubernetes.
    private const string Machine = "my-shop", Actors = "Acme.Bank";
    private const string InMemory = "Depot";

    private static readonly string[] Packed =
    [
        "Raft.Actors", "Raft.Actors/AspNetCore", "Raft.Actors/Persistence", "Raft.Specs/TestKit",
        "Raft.Actors/samples/Template",
    ];

    private readonly UserFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task All_variants_build_and_pass_their_specs()
    {
        await Create();
        await _folder.Write("all.slnx", $"""
            <Solution>
              <Project Path="{Machine}/{Machine}.Specs/{Machine}.Specs.csproj" />
              <Project Path="{Actors}/{Actors}.Specs/{Actors}.Specs.csproj" />
              <Project Path="{InMemory}/{InMemory}.Specs/{InMemory}.Specs.csproj" />
            </Solution>
            """);
        Assert.All(Directory.GetFiles(_folder.Path, "*", SearchOption.AllDirectories).Where(IsGenerated), file =>
            Assert.DoesNotMatch(@"Warehouse|Template\.|kubernetes-name|InClone|#if|Version2", File.ReadAllText(file)));
        Assert.Contains("serviceName: acme-bank-nodes", await Read($"{Actors}/{Actors}/kubernetes.yaml"));
        Assert.Contains($"\"{Machine}.dll\"]", await Read($"{Machine}/{Machine}/Dockerfile"));
        Assert.Contains(": RaftTableMachine", await Read($"{Machine}/{Machine}/Inventory.cs"));
        Assert.Contains(": RaftMachine<", await Read($"{InMemory}/{InMemory}/Inventory.cs"));
        foreach (var (file, setting) in new[] { ("kubernetes.yaml", "backup:log"), ("appsettings.Laptop.json", "log") })
        {
            Assert.Contains(setting, await Read($"{Machine}/{Machine}/{file}"));
            Assert.DoesNotContain(setting, await Read($"{InMemory}/{InMemory}/{file}"));
        }

        var output = await _folder.Dotnet("test", "all.slnx", "-v", "q");

        Assert.Equal(3, output.Split("Passed!").Length - 1);
        Assert.DoesNotMatch("warning (CS|RAFT)", output);

        bool IsGenerated(string file) => !file.Contains(".hive", StringComparison.Ordinal);
    }

    [ShellTheory]
    [InlineData(Machine, 8101, "inventory", "stock", "product?sku=tea", "\"value\":12")]
    [InlineData(Actors, 8201, "journal", "accounts/ana", "accounts/ana", "\"sum\":12")]
    [Trait(SpecRun.Trait, SpecRun.Nightly)]
    public async Task One_command_starts_three_nodes_that_outlive_their_leader_and_export_telemetry(
        string name, int firstPort, string group, string write, string read, string expected)
    {
        await Create();
        var first = FreePort.Rows();
        foreach (var file in new[] { "Properties/launchSettings.json", "appsettings.Laptop.json" })
            await _folder.Write($"{name}/{name}/{file}", Port().Replace(
                await Read($"{name}/{name}/{file}"), port => $"{int.Parse(port.Value, null) - firstPort + first}"));
        using var collector = new Collector();
        using var http = new HttpClient { DefaultRequestHeaders = { Authorization = new("Bearer", "laptop") } };
        var cluster = new Terminal(
            Path.Combine(_folder.Path, name), ["-c", "exec dotnet cluster.cs"], collector.Variables);
        try
        {
            await Until("a node leads", () => Leads().IsMatch(cluster.Output));
            var body = new { sku = "tea", reference = "gift", amount = 12 };
            using var written = await (group == "journal"
                ? http.PostAsJsonAsync(Url(write), new { body.reference, body.amount })
                : http.PostAsJsonAsync(Url(write), new { delivery = body.reference, body.sku, body.amount }));
            written.EnsureSuccessStatusCode();
            await Until("the library's telemetry arrives", () => collector.Paths.Count == 2);

            // On a busy machine the leader changes, and its successor can be announced before the kill is.
            var killed = Leader();
            cluster.Type($"kill node-{killed}");
            await Until("another node leads", () =>
                cluster.Output.Contains("is killed", StringComparison.Ordinal) && Leader() != killed);

            await Wait.Until("the write is there", async () =>
            {
                using var response = await http.GetAsync(Url(read));
                return (await response.Content.ReadAsStringAsync()).Contains(expected, StringComparison.Ordinal);
            });
            Assert.Contains("<html", await http.GetStringAsync(Url($"raft/groups/{group}/")));
            cluster.Type("quit");
            await Until("all nodes have ended", () => cluster.HasExited && FreePort.IsFree(first));
        }
        finally
        {
            await cluster.Close();
        }

        Task Until(string what, Func<bool> holds) => Wait.Until(what, holds, () => cluster.Output);

        string Url(string path) => $"http://127.0.0.1:{first + Leader() - 1}/{path}";

        int Leader() => int.Parse(Leads().Matches(cluster.Output)[^1].Groups[1].Value, null);
    }

    private Task<string> Read(string file) => File.ReadAllTextAsync(Path.Combine(_folder.Path, file));

    private async Task Create()
    {
        await _folder.PackAll(Packed);
        string[] hive = ["--debug:custom-hive", Path.Combine(_folder.Path, ".hive")];
        await _folder.Dotnet(["new", "install", _folder.PackageOf("RaftAkka.Templates"), .. hive]);
        await _folder.Dotnet(["new", "raft", "--output", Machine, "--no-update-check", .. hive]);
        await _folder.Dotnet(["new", "raft", "--output", Actors, "--persistence", "--no-update-check", .. hive]);
        await _folder.Dotnet(["new", "raft", "--output", InMemory, "--in-memory", "--no-update-check", .. hive]);
        await _folder.Write("Directory.Build.props", """
            <Project>
              <PropertyGroup>
                <RestorePackagesPath>$(MSBuildThisFileDirectory).packages</RestorePackagesPath>
                <NuGetAudit>false</NuGetAudit>
              </PropertyGroup>
            </Project>
            """);
    }

    [GeneratedRegex(@"\b[89][12]0[1-3]\b")]
    private static partial Regex Port();

    [GeneratedRegex(@"node-(\d) leads")]
    private static partial Regex Leads();

    /// <summary>Receives OTLP over HTTP, and notes whether traces and metrics of the library have come.</summary>
    private sealed class Collector : IDisposable
    {
        private readonly HttpListener _listener = new();

        public Collector()
        {
            var address = $"http://127.0.0.1:{FreePort.Next()}/";
            Variables = new()
            {
                ["OTEL_EXPORTER_OTLP_ENDPOINT"] = address,
                ["OTEL_EXPORTER_OTLP_PROTOCOL"] = "http/protobuf",
                ["OTEL_METRIC_EXPORT_INTERVAL"] = "2000",
            };
            _listener.Prefixes.Add(address);
            _listener.Start();
            _ = Receive();
        }

        public Dictionary<string, string> Variables { get; }

        public ConcurrentDictionary<string, bool> Paths { get; } = [];

        public void Dispose() => _listener.Close();

        private async Task Receive()
        {
            while (_listener.IsListening)
            {
                var call = await _listener.GetContextAsync();
                using var body = new StreamReader(call.Request.InputStream);
                if ((await body.ReadToEndAsync()).Contains("Raft.Actors", StringComparison.Ordinal)
                    && call.Request.RawUrl is "/v1/traces" or "/v1/metrics")
                    Paths[call.Request.RawUrl] = true;
                call.Response.Close();
            }
        }
    }
}
