using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using System.Text.RegularExpressions;
using Microsoft.Extensions.Configuration;
using Raft.Actors.Hosting;
using Raft.Host.Nodes;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.Processes.Shipped;

/// <summary>The programs for which files in hocon/ are written read them.</summary>
public sealed partial class DeployedFilesSpecs : IDisposable
{
    private static readonly string Hocon = Path.Combine(Repository.Root, "hocon");
    private static readonly string Samples = Path.Combine(Repository.Root, "Raft.Actors", "samples");

    private static readonly Dictionary<string, string> KubernetesPaths = new(StringComparer.Ordinal)
    {
        ["Service"] = "api/v1/namespaces/strict/services",
        ["Pod"] = "api/v1/namespaces/strict/pods",
        ["PersistentVolumeClaim"] = "api/v1/namespaces/strict/persistentvolumeclaims",
        ["PodDisruptionBudget"] = "apis/policy/v1/namespaces/strict/poddisruptionbudgets",
        ["NetworkPolicy"] = "apis/networking.k8s.io/v1/namespaces/strict/networkpolicies",
        ["StatefulSet"] = "apis/apps/v1/namespaces/strict/statefulsets",
    };

    private readonly TempFolder _folder = TempFolder.Create("deployed");

    public void Dispose()
    {
        if (Directory.Exists(_folder))
            _folder.Dispose();
    }

    [ProgramFact("promtool")]
    public async Task Prometheus_fires_the_alerts_that_their_tests_expect()
    {
        var monitoring = Path.Combine(Hocon, "monitoring");

        await Tool.Run(monitoring, "promtool", "check", "rules", "alerts.yaml");
        await Tool.Run(monitoring, "promtool", "test", "rules", "alerts.test.yaml");
    }

    [ProgramFact("systemd-analyze")]
    public async Task Systemd_knows_every_setting_of_the_units()
    {
        var units = Directory.GetFiles(Path.Combine(Hocon, "systemd"));

        var (_, printed) = await Tool.Try(_folder, "systemd-analyze", ["verify", "--man=no", .. units]);

        // The program is not installed here.
        Assert.DoesNotContain(
            printed.Split('\n', StringSplitOptions.RemoveEmptyEntries),
            line => !line.Contains("Command /opt/raft/raft is not executable", StringComparison.Ordinal));
    }

    [ProgramFact("docker-compose")]
    public async Task Compose_builds_the_image_once_for_all_containers()
    {
        var printed = await Tool.Run(
            Hocon, "docker-compose", "--file", "docker/compose.yaml", "config", "--format", "json");

        using var project = JsonDocument.Parse(printed);
        var services = project.RootElement.GetProperty("services").EnumerateObject().ToList();
        Assert.Equal(6, services.Count);
        Assert.Single(services, service => service.Value.TryGetProperty("build", out _));
        Assert.Single(services.Select(service => service.Value.GetProperty("image").GetString()).Distinct());
    }

    [ProgramFact("kube-apiserver", "etcd")]
    public async Task Kubernetes_accepts_every_object_as_restricted_and_clients_have_their_own_service()
    {
        var objects = Kubernetes().Split("\n---\n");
        await using var server = await KubernetesServer.Start(_folder);
        await server.Send(HttpMethod.Post, "api/v1/namespaces", """
            { "metadata": { "name": "strict", "labels": {
              "pod-security.kubernetes.io/enforce": "restricted", "pod-security.kubernetes.io/warn": "restricted" } } }
            """);

        var created = new List<JsonElement>();
        foreach (var one in objects)
            created.Add(await server.TryCreate(KubernetesPaths[Kind().Match(one).Groups[1].Value], one));

        var services = created.Where(one => one.GetProperty("kind").GetString() == "Service").ToList();
        // Only the nodes may find a node that is not ready.
        Assert.Equal(["raft"], services.Where(one => one.GetProperty("spec")
            .TryGetProperty("publishNotReadyAddresses", out var all) && all.GetBoolean()).Select(NameOf));
        Assert.Equal(["raft", "raft-clients"], services.Select(NameOf));
        var container = created[^1].GetProperty("spec").GetProperty("template").GetProperty("spec")
            .GetProperty("containers")[0];
        Assert.Equal("IfNotPresent", container.GetProperty("imagePullPolicy").GetString());

        foreach (var sample in (string[])["Warehouse", "Accounts"])
        {
            created.Clear();
            foreach (var one in OfSample(sample).Split("\n---\n"))
                created.Add(await server.TryCreate(KubernetesPaths[Kind().Match(one).Groups[1].Value], one));
            Assert.True(created[0].GetProperty("spec").GetProperty("publishNotReadyAddresses").GetBoolean());
            Assert.Equal("Parallel", created[^1].GetProperty("spec").GetProperty("podManagementPolicy").GetString());
            foreach (var one in OfSample(sample, "restore.yaml").Split("\n---\n"))
                await server.TryCreate(KubernetesPaths[Kind().Match(one).Groups[1].Value], one);
            await server.TryCreate(KubernetesPaths["Pod"], OfSample(sample, "recover.yaml"));
        }

        await server.TryCreate(KubernetesPaths["Pod"], Kubernetes("recover.yaml"));
        foreach (var one in Kubernetes("restore.yaml").Split("\n---\n"))
            await server.TryCreate(KubernetesPaths[Kind().Match(one).Groups[1].Value], one);
    }

    [Theory]
    [InlineData("Warehouse")]
    [InlineData("Accounts")]
    public void The_arguments_and_probes_in_the_manifest_of_a_sample_are_those_of_its_program(string sample)
    {
        var (text, folder) = (OfSample(sample), Path.Combine(Samples, sample));
        var arguments = Regex.Matches(text, "^ +- (--.+)$", RegexOptions.Multiline)
            .Select(found => found.Groups[1].Value.Replace("$(INDEX)", "2", StringComparison.Ordinal));
        var given = new ConfigurationBuilder().AddJsonFile(Path.Combine(folder, "appsettings.json"))
            .AddCommandLine([.. arguments]).Build();
        var (options, program) = (new RaftGroupOptions(), File.ReadAllText(Path.Combine(folder, "Program.cs")));

        SettingsSection.Read(given.GetSection("raft"), options);

        Assert.Equal(("node-2", "/data"), (options.Node, options.DataFolder));
        var host = given["host"] ?? options.Members["node-2"].Split(':')[0];
        Assert.Contains($"node-2={host},", InitCommand().Match(text).Value, StringComparison.Ordinal);
        if (given["seeds"] is { } seeds)
            Assert.Contains($"{host}:", seeds, StringComparison.Ordinal);
        Assert.Null(given["raft:hocon"]);       // it would replace that of the application
        Assert.Equal("none", given["raft:founders"]);
        Assert.Equal("/tls/node-2.pem", given["raft:peers:tls:certificate"]);
        Assert.Contains($"name: backups, mountPath: {given["raft:backup:folder"]} ", text, StringComparison.Ordinal);
        Assert.Contains($"serviceName: {host.Split('.')[1]}\n", text, StringComparison.Ordinal);
        Assert.All(Regex.Matches(text, @"/health/(\w+)"), path => Assert.Contains($"\"{path.Groups[1]}\"", program));
    }

    [Theory]
    [InlineData("Warehouse")]
    [InlineData("Accounts")]
    public void The_restore_of_a_sample_has_the_settings_and_the_volume_of_its_first_node(string sample)
    {
        var nodes = OfSample(sample).Replace("$(INDEX)", "1", StringComparison.Ordinal);
        var restore = OfSample(sample, "restore.yaml");
        var settings = Regex.Matches(nodes, "- --(raft:(?:node|members|autopilot).+)")
            .Select(one => $"--set={one.Groups[1]}").Append("--set=raft:founders=none").ToList();

        Assert.NotEmpty(CommandLines(restore));
        Assert.All(CommandLines(restore), line =>
        {
            Assert.Empty(Raft.Host.Cli.CommandLine.Root().Parse(line).Errors);
            Assert.Empty(settings.Except(line));
        });
        Assert.All(settings, one => Assert.Contains(one, OfSample(sample, "recover.yaml"), StringComparison.Ordinal));
        Assert.Contains(Regex.Matches(nodes, @"storage: \w+")[^1].Value, restore, StringComparison.Ordinal);
        var claim = $"claimName: data-{Regex.Match(nodes, @"app: (\w+)").Groups[1]}-1 ";
        Assert.Contains(claim, restore, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Warehouse")]
    [InlineData("Accounts")]
    [InlineData(null)]
    public void A_restore_is_checked_with_the_same_arguments_before_any_volume_is_deleted(string? sample)
    {
        var text = sample is null ? Kubernetes("restore.yaml") : OfSample(sample, "restore.yaml");
        var pods = text.Split("\n---\n").Where(one => Kind().Match(one).Groups[1].Value == "Pod").ToList();

        Assert.Equal(CommandLines(pods[1]).Select(line => line.Append("--dry-run").ToArray()), CommandLines(pods[0]));
        Assert.DoesNotContain("claimName: data-", pods[0], StringComparison.Ordinal);
        Assert.Matches(@"wait pod/\w+-verify .*Succeeded &&\n(.*&&\n)*.*delete persistentvolumeclaim", text);
        Assert.DoesNotMatch("delete persistentvolumeclaim.*backups", text);
    }

    [Fact]
    public async Task The_commands_in_the_Kubernetes_file_upload_what_the_nodes_need_and_no_key_of_the_authority()
    {
        var text = Kubernetes();
        var init = InitCommand().Match(text).Groups[1].Value.Replace("\\\n#", "", StringComparison.Ordinal)
            .Split(' ', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        var folder = Path.Combine(_folder, "cluster");
        var written = await CliRun.Run([.. init.Select(word => word == "cluster" ? folder : word)]);
        Assert.Equal((0, ""), (written.Code, written.Error));

        // The patterns behind printf in both commands.
        var uploaded = Uploads().Matches(text).SelectMany(match => match.Groups[1].Value.Split(' '))
            .SelectMany(pattern => Directory.GetFiles(folder, pattern)).Select(Path.GetFileName).ToList();

        Assert.Equal(
            ["ca.pem", "common.conf", "raft-0.conf", "raft-0.key", "raft-0.pem", "raft-1.conf", "raft-1.key",
                "raft-1.pem", "raft-2.conf", "raft-2.key", "raft-2.pem", "secret", "tokens"],
            uploaded.Order(StringComparer.Ordinal));
        Assert.All(Mounted().Matches(text), key => Assert.Contains(key.Groups[1].Value, uploaded));
        Assert.Equal("raft-1", NodePlan.MakeOffline([Path.Combine(folder, "raft-1.conf")], [], null).Host.Node);
        using var certificate = X509CertificateLoader.LoadCertificateFromFile(
            Path.Combine(folder, "certificates", "raft-0.pem"));
        Assert.All(
            ["raft-0.raft", "raft-clients", "localhost"], name => Assert.True(certificate.MatchesHostname(name)));
    }

    private static string Kubernetes(string file = "raft.yaml") =>
        File.ReadAllText(Path.Combine(Hocon, "kubernetes", file)).ReplaceLineEndings("\n");

    private static string OfSample(string name, string file = "kubernetes.yaml") =>
        File.ReadAllText(Path.Combine(Samples, name, file)).ReplaceLineEndings("\n");

    private static List<string[]> CommandLines(string manifest) =>
    [
        .. manifest.Split("args:").Skip(1).Select(rest =>
            Regex.Matches(rest.Split(":\n")[0], "- (.+)").Select(word => word.Groups[1].Value).ToArray()),
    ];

    private static string? NameOf(JsonElement one) => one.GetProperty("metadata").GetProperty("name").GetString();

    [GeneratedRegex("^kind: (\\w+)$", RegexOptions.Multiline)]
    private static partial Regex Kind();

    [GeneratedRegex("^# +raft (init (?:.*\\\\\n)?.*)$", RegexOptions.Multiline)]
    private static partial Regex InitCommand();

    [GeneratedRegex(@"--from-file=%s ' ([^)]+)\)")]
    private static partial Regex Uploads();

    [GeneratedRegex("- { key: (\\S+), path: certificates/")]
    private static partial Regex Mounted();
}
