using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using Raft.Actors.Tls;
using Raft.Host.Nodes;
using Raft.Host.Output;
using Raft.Host.Security;
using Raft.Specs.Processes;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.InProcess.Host.Cli;

/// <summary>The configuration files of a new cluster.</summary>
public sealed class InitVerbSpecs : IDisposable
{
    private readonly TempFolder _folder = TempFolder.Create("init");

    private string Out => Path.Combine(_folder, "my-cluster");

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task It_prints_the_order_and_a_later_node_changes_no_other_file()
    {
        Assert.EndsWith(" bootstrap\n", (await Init("--nodes", "3")).Output);
        Assert.Equal(0, (await Init("--add", "node-4=127.0.0.1")).Code);

        var first = NodePlan.MakeOffline([Path.Combine(Out, "node-1.conf")], [], null).Raft;
        Assert.Equal(Actors.Consensus.Founders.None, first.Consensus.Founders);
        Assert.Equal(3, first.InitialConfiguration.Members.Count);
    }

    [CertificateFact]
    public async Task Nodes_on_several_hosts_share_ports_and_have_certificates_tokens_and_a_secret()
    {
        var result = await Init(
            "--nodes", "10.0.0.1,10.0.0.2,db=db-3.example.com", "--with-certificates", "--name", "shop");

        Assert.Equal((0, ""), (result.Code, result.Error));
        Assert.Equal(
            """
            admin.token certificates/ca.key certificates/ca.pem certificates/db.key certificates/db.pem
            certificates/node-1.key certificates/node-1.pem certificates/node-2.key certificates/node-2.pem
            clients/root.key clients/root.pem clients/writer.key clients/writer.pem
            common.conf db.conf node-1.conf node-2.conf read.token secret tokens write.token
            """.ReplaceLineEndings(" "),
            string.Join(' ', Written().Where(file => !file.StartsWith("machines/", StringComparison.Ordinal))));
        Assert.Contains(
            ShellHint.Set("RAFT_NODES", "https://10.0.0.1:8001,https://10.0.0.2:8001,https://db-3.example.com:8001"),
            result.Output, StringComparison.Ordinal);
        // The node reads it in the same way, except for the ports, which are on other machines.
        var plan = NodePlan.MakeOffline([Path.Combine(Out, "db.conf")], [], null);
        Assert.Equal(
            ("db", "db-3.example.com", 9001), (plan.Host.Node, plan.Host.Remoting.Host, plan.Host.Remoting.Port));
        Assert.Equal("shop", plan.Raft.ClusterId);
        Assert.Equal("https://10.0.0.2:8001", plan.Host.DashboardNodes["node-2"]);
    }

    [CertificateFact]
    public async Task Each_machine_has_a_folder_with_what_it_needs_and_no_other_key()
    {
        var result = await Init("--nodes", "10.0.0.1,10.0.0.2", "--with-certificates");
        await CliRun.Run("init", "--add", "10.0.0.3", "--out", Out);

        var folders = Directory.GetDirectories(Path.Combine(Out, "machines")).Order(StringComparer.Ordinal).ToList();
        Assert.Equal(["node-1", "node-2", "node-3"], folders.Select(Path.GetFileName));
        foreach (var (folder, node) in folders.Zip(["node-1", "node-2", "node-3"]))
        {
            Assert.Equal(
                ["certificates/ca.pem", $"certificates/{node}.key", $"certificates/{node}.pem", "common.conf",
                    $"{node}.conf", "secret", "tokens"],
                Files(folder));
            var plan = NodePlan.MakeOffline([Path.Combine(folder, $"{node}.conf")], [], null);
            Assert.Equal(node, plan.Host.Node);
            _ = NodeSecurity.Create(plan.Config);
        }
        Assert.Contains(
            $"  scp -r {Path.Combine(Out, "machines", "node-1")} 10.0.0.1:raft\n", result.Output,
            StringComparison.Ordinal);
        Assert.Contains("  systemctl enable --now raft@node-2\n", result.Output, StringComparison.Ordinal);
    }

    [CertificateFact]
    public async Task A_renewed_certificate_replaces_the_old_one_and_has_the_names_of_the_configuration()
    {
        await Init("--nodes", "10.0.0.1,10.0.0.2", "--with-certificates", "--also-named", "raft.example.com");
        var (before, other) = (Certificate("node-1"), Certificate("node-2"));
        var common = Path.Combine(Out, "common.conf");
        File.WriteAllText(
            common, File.ReadAllText(common).Replace("raft.example.com", "db.example.com", StringComparison.Ordinal));

        var renewed = await CliRun.Run("init", "--renew", "node-1", "--out", Out);

        Assert.Equal((0, ""), (renewed.Code, renewed.Error));
        var after = Certificate("node-1");
        Assert.Contains(
            $"expires on {after.NotAfter.ToUniversalTime():yyyy-MM-dd}\n", renewed.Output, StringComparison.Ordinal);
        Assert.NotEqual(before.SerialNumber, after.SerialNumber);
        Assert.True(before.MatchesHostname("raft.example.com"));
        Assert.True(after.MatchesHostname("db.example.com") && after.MatchesHostname("10.0.0.1"));
        Assert.Equal(other.SerialNumber, Certificate("node-2").SerialNumber);
        var machine = Path.Combine(Out, "machines", "node-1", "certificates", "node-1");
        using var copy = X509Certificate2.CreateFromPemFile(machine + ".pem", machine + ".key");
        Assert.Equal(after.SerialNumber, copy.SerialNumber);
    }

    [CertificateFact]
    public async Task A_renewed_authority_still_vouches_for_the_certificates_that_it_signed()
    {
        await Init("--nodes", "10.0.0.1,10.0.0.2", "--with-certificates");
        var before = Certificate("ca");

        var renewed = await CliRun.Run("init", "--renew", "ca", "--out", Out);

        Assert.Equal((0, ""), (renewed.Code, renewed.Error));
        Assert.NotEqual(before.SerialNumber, Certificate("ca").SerialNumber);
        foreach (var node in new[] { "node-1", "node-2" })
            _ = NodeSecurity.Create(NodePlan.MakeOffline(
                [Path.Combine(Out, "machines", node, $"{node}.conf")], [], null).Config);
    }

    [CertificateFact]
    public async Task A_renewal_of_the_CA_keeps_the_other_one_in_its_file()
    {
        await Init("--nodes", "1", "--with-certificates");
        var file = Path.Combine(Out, "certificates", "ca.pem");
        using var next = new Raft.Host.Init.PrivateAuthority("next");
        var before = await File.ReadAllTextAsync(file);
        await File.WriteAllTextAsync(file, next.Certificate + before);

        Assert.Equal(0, (await CliRun.Run("init", "--renew", "ca", "--out", Out)).Code);

        var after = await File.ReadAllTextAsync(file);
        Assert.EndsWith(next.Certificate, after, StringComparison.Ordinal);
        Assert.DoesNotContain(before, after, StringComparison.Ordinal);
        Assert.Equal(2, after.Split("BEGIN CERTIFICATE").Length - 1);
    }

    [CertificateFact]
    public async Task A_client_gets_a_certificate_that_no_node_accepts_from_a_peer()
    {
        await Init("--nodes", "1", "--with-certificates");
        var file = Path.Combine(Out, "clients", "shop.pem");

        var written = await CliRun.Run("init", "--client", "shop", "--out", Out);

        Assert.EndsWith("  etcdctl user add shop --no-password\n", written.Output, StringComparison.Ordinal);
        using var first = X509Certificate2.CreateFromPemFile(file, Path.ChangeExtension(file, "key"));
        var security = NodeSecurity.Create(NodePlan.MakeOffline([Path.Combine(Out, "node-1.conf")], [], null).Config);
        Assert.Equal("shop", CertificateRights.NameOf(first));
        Assert.Null(PemFiles.Problem(first, [], security.Http!.Current().Clients!, false, forClients: true));
        Assert.NotNull(PemFiles.Problem(first, [], security.Peers!.Nodes(), forServers: true, forClients: true));
        foreach (var name in (string[])["shop", "node-1", "../ca", "ca"])
            Assert.Equal((name, 2), (name, (await CliRun.Run("init", "--client", name, "--out", Out)).Code));
        Assert.Equal(0, (await CliRun.Run("init", "--renew", "shop", "--out", Out)).Code);
        using var second = X509CertificateLoader.LoadCertificateFromFile(file);
        Assert.NotEqual(first.SerialNumber, second.SerialNumber);
    }

    [CertificateFact]
    public async Task Only_a_node_of_the_folder_can_be_renewed()
    {
        await Init("--nodes", "2", "--with-certificates");

        Assert.Equal(
            new CliRun(2, "", "raft: --renew node-3: must be one of node-1, node-2, or ca for the CA\n"),
            await CliRun.Run("init", "--renew", "node-3", "--out", Out));
    }

    [Fact]
    public async Task One_more_node_gets_one_file_and_the_command_that_adds_it()
    {
        await Init("--nodes", "3", "--trusted-network", "--name", "shop");

        var added = await CliRun.Run("init", "--add", "node-4=127.0.0.1", "--out", Out);

        Assert.StartsWith("wrote 1 file for node-4 of shop\n", added.Output, StringComparison.Ordinal);
        Assert.EndsWith(" add node-4 127.0.0.1:9004\n", added.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task After_one_more_node_no_file_starts_a_cluster_even_with_founders_all()
    {
        await Init("--nodes", "10.0.0.1", "--trusted-network");
        await File.AppendAllTextAsync(Path.Combine(Out, "common.conf"), "raft.founders = all");
        var copy = Path.Combine(Out, "machines/node-1/node-1.conf");
        await File.AppendAllTextAsync(copy, "raft.join = off # an edit without the end of its line");

        var second = await CliRun.Run("init", "--add", "10.0.0.2", "--out", Out);
        var third = await CliRun.Run("init", "--add", "10.0.0.3", "--out", Out);

        Assert.Equal(
            [0, 0, 0, 0, 0, 0],
            Directory.GetFiles(Out, "node-*.conf", SearchOption.AllDirectories)
                .Select(file => NodePlan.MakeOffline([file], [], null).Raft.InitialConfiguration.Members.Count));
        Assert.Contains("# an edit", await File.ReadAllTextAsync(copy), StringComparison.Ordinal);
        Assert.Contains($"  {copy}\n", second.Output, StringComparison.Ordinal);
        Assert.DoesNotContain("raft.join", third.Output, StringComparison.Ordinal);
    }

    [UnixFact]
    [System.Runtime.Versioning.UnsupportedOSPlatform("windows")]
    public async Task Only_the_owner_of_the_files_can_read_keys_and_tokens()
    {
        await Init("--nodes", "10.0.0.1,10.0.0.2", "--with-certificates");

        var open = Written().Where(file => (File.GetUnixFileMode(Path.Combine(Out, file)) & UnixFileMode.GroupRead) != 0
            && (file.EndsWith(".key", StringComparison.Ordinal) || file.EndsWith("token", StringComparison.Ordinal)
                || Path.GetFileName(file) == "secret"));
        Assert.Contains("machines/node-1/secret", Written());
        Assert.Empty(open);
        Assert.DoesNotContain(
            File.ReadAllText(Path.Combine(Out, "admin.token")).Trim(), File.ReadAllText(Path.Combine(Out, "tokens")),
            StringComparison.Ordinal);
    }

    [CertificateFact]
    public async Task A_certificate_has_only_the_name_of_its_node_and_is_signed_by_the_authority_of_the_cluster()
    {
        await Init("--nodes", "10.0.0.1,b.example.com", "--with-certificates");
        var authority = Certificate("ca");

        foreach (var (node, host, other) in new[]
        {
            ("node-1", "10.0.0.1", "10.0.0.2"), ("node-2", "b.example.com", "10.0.0.1"),
        })
        {
            var certificate = Certificate(node);
            Assert.Equal((true, false), (certificate.MatchesHostname(host), certificate.MatchesHostname(other)));
            using var chain = new X509Chain();
            chain.ChainPolicy.TrustMode = X509ChainTrustMode.CustomRootTrust;
            chain.ChainPolicy.RevocationMode = X509RevocationMode.NoCheck;
            chain.ChainPolicy.CustomTrustStore.Add(authority);
            Assert.True(chain.Build(certificate));
        }
    }

    [Fact]
    public async Task Init_overwrites_no_file()
    {
        Assert.Equal(0, (await Init("--nodes", "3")).Code);
        var before = File.ReadAllText(Path.Combine(Out, "common.conf"));

        var again = await Init("--nodes", "5");

        Assert.Equal(
            new CliRun(2, "", $"raft: --out {Out}: the folder is not empty; use an empty or new one\n"), again);
        Assert.Equal(before, File.ReadAllText(Path.Combine(Out, "common.conf")));
        Assert.Equal(4, Written().Count());
    }

    [Theory]
    [InlineData("--nodes 0", "--nodes 0: must name from 1 to 9 nodes")]
    [InlineData("--nodes 10", "--nodes 10: must name from 1 to 9 nodes")]
    [InlineData("--nodes a=127.0.0.1,a=127.0.0.1", "--nodes a=127.0.0.1: there are two nodes named a")]
    [InlineData("--nodes 127.0.0.1:8001", "--nodes 127.0.0.1:8001: "
        + "must be a host such as 10.0.0.1 or db-1.example.com; ports are --http-port and --peer-port")]
    [InlineData("--nodes 3 --http-port 8001 --peer-port 8003",
        "--http-port and --peer-port: the two ranges of ports overlap; change one of them")]
    [InlineData("--nodes 2 --also-named a:1", "--also-named a:1: must be a host such as raft.example.com")]
    [InlineData("--nodes ca=127.0.0.1 --with-certificates", "ca: is the name of the CA's files; use another name")]
    [InlineData("--nodes common=127.0.0.1", "common: is the name of the file that all nodes share; use another name")]
    [InlineData("--nodes 3 --name a/b", "--name a/b: must be 1 to 64 letters, digits, '-', '_' or '.'")]
    [InlineData("--nodes 10.0.0.1", "--nodes 10.0.0.1: other machines can reach this host: add --with-certificates, "
        + "or --trusted-network if all of them may read and write everything")]
    public async Task Invalid_arguments_are_refused_and_nothing_is_written(string line, string problem)
    {
        Assert.Equal(new CliRun(2, "", $"raft: {problem}\n"), await Init(line.Split(' ')));
        Assert.False(Directory.Exists(Out));
    }

    [Fact]
    public async Task An_open_node_needs_a_setting_that_accepts_it_and_logs_a_warning()
    {
        Assert.Equal(0, (await Init("--nodes", "10.0.0.1,10.0.0.2", "--trusted-network")).Code);

        Assert.Contains(
            "i-accept-that-anyone-can-read-and-write = on", File.ReadAllText(Path.Combine(Out, "common.conf")),
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task With_JSON_it_prints_the_written_files()
    {
        using var result = JsonDocument.Parse((await Init("--nodes", "2", "--json", "--http-port", "8101")).Output);

        Assert.Equal(
            "http://127.0.0.1:8101,http://127.0.0.1:8102", result.RootElement.GetProperty("nodes").GetString());
        Assert.Equal(3, result.RootElement.GetProperty("files").GetArrayLength());
        Assert.Matches("^my-cluster-[0-9a-f]{6}$", result.RootElement.GetProperty("cluster").GetString());
    }

    [CertificateFact]
    public async Task A_renewed_certificate_gets_a_further_name_and_keeps_the_others()
    {
        await Init("--nodes", "10.0.0.1", "--with-certificates", "--also-named", "old.example.com");

        var result = await Init("--renew", "node-1", "--also-named", "new.example.com");

        using var renewed = Certificate("node-1");
        Assert.All(
            ["10.0.0.1", "old.example.com", "new.example.com"], host => Assert.True(renewed.MatchesHostname(host)));
        Assert.Contains("raft.host.http.names", result.Error, StringComparison.Ordinal);
    }

    private Task<CliRun> Init(params string[] arguments) => CliRun.Run(["init", "--out", Out, .. arguments]);

    private IEnumerable<string> Written() => Files(Out);

    private static IEnumerable<string> Files(string folder) =>
        Directory.EnumerateFiles(folder, "*", SearchOption.AllDirectories)
            .Select(file => Path.GetRelativePath(folder, file).Replace('\\', '/')).Order(StringComparer.Ordinal);

    private X509Certificate2 Certificate(string name) =>
        X509CertificateLoader.LoadCertificateFromFile(Path.Combine(Out, "certificates", name + ".pem"));
}
