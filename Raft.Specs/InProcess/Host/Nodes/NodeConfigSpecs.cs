using System.Net;
using System.Net.Sockets;
using Microsoft.Data.Sqlite;
using Raft.Host.Nodes;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.InProcess.Host.Nodes;

/// <summary>
/// The messages of <c>raft node --check</c> about a configuration. The node prints the same ones before it starts.
/// </summary>
public sealed class NodeConfigSpecs : IDisposable
{
    private readonly TempFolder _folder = TempFolder.Create("config");

    public NodeConfigSpecs()
    {
        Write("common.conf", $$"""
            # shared
            raft {
              election-timeout { min = 500ms, max = 1000ms }
              members {
                node-1 = "127.0.0.1:{{FreePort.Next()}}"
                "node-2" = "127.0.0.1:{{FreePort.Next()}}"
              }
            }
            """);
        Write("node.conf", Node());
    }

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("\r\n")]
    [InlineData("\r")]
    public async Task The_ends_of_lines_may_be_those_of_any_system(string end)
    {
        foreach (var file in Directory.GetFiles(_folder))
            await File.WriteAllTextAsync(file, (await File.ReadAllTextAsync(file)).ReplaceLineEndings(end));

        Assert.Equal((0, ""), await Check() is var check ? (check.Code, check.Error) : default);
    }

    [Fact]
    public void The_folder_for_backups_is_relative_to_its_file()
    {
        Write("node.conf", Node() + "raft.backup { every = 1h, folder = backups }");

        var plan = NodePlan.MakeOffline([FileAt("node.conf")], [], FileAt("data"));

        Assert.Equal(FileAt("backups"), Path.GetFullPath(plan.Config.GetString("raft.backup.folder")));
    }

    [Fact]
    public async Task A_valid_file_is_accepted_and_changes_nothing()
    {
        var check = await Check();

        Assert.Equal((0, ""), (check.Code, check.Error));
        Assert.Contains("node-1 could start", check.Output, StringComparison.Ordinal);
        Assert.Equal(
            ["common.conf", "node.conf"], Directory.GetFileSystemEntries(_folder).Select(Path.GetFileName).Order());
    }

    [Theory]
    [InlineData("raft.host.http.port = 80o1", ":4: raft.host.http.port = 80o1: must be a whole number from 1 to 65535")]
    [InlineData(
        "raft.host.http.port = 70000", ":4: raft.host.http.port = 70000: must be a whole number from 1 to 65535")]
    [InlineData("raft.host.http.host = there",
        ":4: raft.host.http.host = there: must be an IP address of this machine, such as 127.0.0.1")]
    [InlineData("raft.host.request-timeout = 2m",
        ":4: raft.host.request-timeout = 2m: must not be longer than raft.host.max-request-timeout")]
    [InlineData("raft.host.log.format = xml", ":4: raft.host.log.format = xml: must be one of text, json")]
    [InlineData("raft.host.log.level = loud", ":4: raft.host.log.level = loud: must be one of info, warning, error")]
    [InlineData("raft.host.max-apply-lag = -1",
        ":4: raft.host.max-apply-lag = -1: must be a whole number from 0 to 1000000000")]
    [InlineData("raft { founders = majority, members.node-3 = \"db.test:9001\" }",
        ":4: raft.founders = majority: it needs members on loopback, because servers without their volumes would "
        + "begin an empty cluster. Delete the setting. A cluster with data needs no other step, and a new one needs "
        + "raft bootstrap")]
    [InlineData("raft.node = node-9", ":4: raft.node = node-9: is not one of raft.members (node-1, node-2)")]
    [InlineData("raft.batch.max-size = 4MiB", ":4: raft.batch.max-size = 4MiB: with 16384 bytes around it, "
        + "it must fit into akka.remote.dot-netty.tcp.maximum-frame-size, which is 4194304")]
    [InlineData("raft.max-command-size = 5MiB", ":4: raft.max-command-size = 5MiB: with 16384 bytes around it, "
        + "it must fit into akka.remote.dot-netty.tcp.maximum-frame-size, which is 4194304")]
    [InlineData("raft.snapshot.chunk-size = 4MiB", ":4: raft.snapshot.chunk-size = 4MiB: with 16384 bytes around it, "
        + "it must fit into akka.remote.dot-netty.tcp.maximum-frame-size, which is 4194304")]
    [InlineData("raft.pending.max-size = 1MiB", ":4: raft.pending.max-size = 1MiB: "
        + "it must be at least raft.max-command-size, which is 1589248 bytes, or such a command is always refused")]
    [InlineData("raft.join = perhaps", ":4: raft.join = perhaps: must be on or off")]
    [InlineData("raft.members.node-1 = here", ":4: raft.members.node-1 = here: must be host:port")]
    [InlineData("raft.heartbeat-intervall = 1s",
        ":4: raft.heartbeat-intervall = 1s: there is no such setting; did you mean raft.heartbeat-interval?")]
    [InlineData("raft { host { http { prot = 1 } } }",
        ":4: raft.host.http.prot = 1: there is no such setting; did you mean raft.host.http.port?")]
    [InlineData("raft.frob { x = 1 }", ":4: raft.frob = {…}: there is no such setting")]
    [InlineData("raft.election-timeout = 1s",
        ":4: raft.election-timeout = 1s: is a section, raft.election-timeout { min, max }, not one value")]
    [InlineData("raft.node { name = a }", ":4: raft.node = {…}: is one value, not a section")]
    [InlineData("raft.node.name = a", ":4: raft.node.name = a: raft.node is one value, not a section")]
    [InlineData("host.http.port = 7777",
        ":4: host.http.port = 7777: write raft.host.http.port (a variable needs another name)")]
    [InlineData("host.http.tokens.admin = [ abc ]",
        ":4: host.http.tokens.admin = (hidden): write raft.host.http.tokens.admin (a variable needs another name)")]
    public async Task An_error_is_one_line_with_the_file_line_key_and_value(string line, string message)
    {
        Write("node.conf", Node() + line + "\n");

        var check = await Check();

        Assert.Equal(new CliRun(2, "", $"raft: {FileAt("node.conf")}{message}\n"), check);
    }

    [Fact]
    public async Task Two_members_cannot_have_one_address()
    {
        Write("node.conf", Node() + "raft.members { node-1 = \"127.0.0.1:9001\", node-2 = \"127.0.0.1:9001\" }\n");

        Assert.Equal(
            $"raft: {FileAt("node.conf")}:4: raft.members.node-2 = \"127.0.0.1:9001\": is also the address of node-1\n",
            (await Check()).Error);
    }

    [Theory]
    [InlineData("raft { join = off }\n}\nraft.host.http.tokens.admin = [ abc ]",
        ":5: this } closes nothing: remove it, or add what opens it")]
    [InlineData("raft.host.http.names = [ a ] ]", ":4: this ] closes nothing: remove it, or add what opens it")]
    [InlineData("{ raft.join = off }\nraft.host.http.tokens.admin = [ abc ]",
        ":5: this is after the } that ends the file: move it before that }, or remove it")]
    [InlineData("raft {\n host {\n }", ":4: this { is not closed: add the missing }")]
    [InlineData("raft.host.http.names = [ a,\n b", ":4: this [ is not closed: add the missing ]")]
    [InlineData("raft.host.http.names = [ { a = [ 1 } ]", ":4: this [ is not closed: add the missing ]")]
    [InlineData("raft.cluster-id = \"abc\nraft.data-dir = \"d\"", ":4: this \" is not closed: add the missing \"")]
    [InlineData("raft.cluster-id = \"\"\"abc\n", ":4: this \" is not closed: add the missing \"")]
    [InlineData("raft.host.http.port = ${?PORT}", ":4: ${?NAME} is not supported: write the value")]
    [InlineData(
        "raft.host.http.names = [ h:1 ]",
        ":4: this : is in a value without quotes: add them, or the missing value before it")]
    [InlineData("raft.host.http.port 7777\nraft.join = off", ":4: raft.host.http.port has no value: write KEY = VALUE")]
    [InlineData("= 7777", ":4: a key is missing: write KEY = VALUE")]
    public async Task A_file_that_would_lose_settings_is_refused(string lines, string message)
    {
        Write("node.conf", Node() + lines + "\n");

        Assert.Equal(new CliRun(2, "", $"raft: {FileAt("node.conf")}{message}\n"), await Check());
    }

    [Fact]
    public async Task An_error_in_an_included_file_names_that_file()
    {
        Write("common.conf", "raft {\n  // hm\n  frob = [ 1,\n 2 ]\n  members { node-1 = \"127.0.0.1:9001\" }\n}\n");

        Assert.StartsWith($"raft: {FileAt("common.conf")}:3: raft.frob = [ 1, 2 ]: ", (await Check()).Error,
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_configuration_without_a_node_name_is_an_error_that_asks_for_it()
    {
        Write("node.conf", "include \"common.conf\"\n");

        Assert.Equal(
            $"raft: {FileAt("node.conf")}: raft.node is not set: must be one of node-1, node-2\n",
            (await Check()).Error);
    }

    [Fact]
    public async Task A_later_file_overrides_an_earlier_one_and_an_option_overrides_both()
    {
        var port = FreePort.Next();
        Write("more.conf", $"raft.host.http.port = {port}\n");

        var check = await CliRun.Run(
            "node", "--check", "--config", FileAt("node.conf"), "--config", FileAt("more.conf"),
            "--set", "raft.node=node-2", "--data", Path.Combine(_folder, "elsewhere"));

        Assert.Contains($"node-2 could start: clients on 127.0.0.1:{port}", check.Output, StringComparison.Ordinal);
        Assert.EndsWith(Path.Combine(_folder, "elsewhere", "node-2") + "\n", check.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_option_makes_a_node_log_in_JSON()
    {
        var check = await CliRun.Run(
            "node", "--check", "--json", "--config", FileAt("node.conf"), "--data", Path.Combine(_folder, "data"));

        Assert.Equal("R003", (string?)System.Text.Json.Nodes.JsonNode.Parse(check.Output)!["id"]);
    }

    [Theory]
    [InlineData("frob", "raft: --set frob: must be KEY=VALUE\n")]
    [InlineData("raft.frob=1", "raft: --set: raft.frob = \"1\": there is no such setting\n")]
    [InlineData("join=on", "raft: --set: join = \"on\": write raft.join (a variable needs another name)\n")]
    [InlineData("raft.host.http.names=[ a", "raft: --set: this [ is not closed: add the missing ]\n")]
    public async Task An_invalid_option_is_reported_as_an_option(string set, string message)
    {
        Assert.Equal(
            message, (await CliRun.Run("node", "--check", "--config", FileAt("node.conf"), "--set", set)).Error);
    }

    [Theory]
    [InlineData("include \"nowhere.conf\"", "nowhere.conf: there is no such file")]
    [InlineData("include \"node.conf\"", "node.conf: includes itself, through node.conf")]
    [InlineData("raft.host = ${nothing}", "node.conf:1: ${nothing} is not a setting.")]
    public async Task An_unreadable_file_is_reported_by_name(string text, string message)
    {
        Write("node.conf", text);

        var check = await Check();

        Assert.Equal(2, check.Code);
        Assert.Contains(message, check.Error, StringComparison.Ordinal);
        Assert.Single(check.Error.TrimEnd().Split('\n'));
    }

    [Fact]
    public void A_node_listens_at_the_address_of_the_Akka_settings_and_its_members_use_its_public_address()
    {
        Write("node.conf", Node() + "akka.remote.dot-netty.tcp { hostname = \"0.0.0.0\", port = 20002 }\n");
        using var folder = DataFolder.Open(Path.Combine(_folder, "data", "node-1"));

        var plan = NodePlan.MakeOffline([FileAt("node.conf")], [], Path.Combine(_folder, "data"));

        var tcp = plan.SystemConfig(folder).GetConfig("akka.remote.dot-netty.tcp");
        Assert.Equal(("0.0.0.0", 20002), (tcp.GetString("hostname"), tcp.GetInt("port")));
        Assert.Equal(
            (plan.Host.Remoting.Host, plan.Host.Remoting.Port),
            (tcp.GetString("public-hostname"), tcp.GetInt("public-port")));
        Assert.NotEqual(20002, plan.Host.Remoting.Port);
    }

    [Fact]
    public async Task A_port_in_use_is_reported_with_its_setting()
    {
        var (http, remoting) = (Taken(), Taken());
        using (http)
        using (remoting)
        {
            Write("node.conf", Node() + $"raft.host.http.port = {Port(http)}\n");
            var first = await Check();
            Write("node.conf", Node() + $"raft.members.node-1 = \"127.0.0.1:{Port(remoting)}\"\n");
            var second = await Check();

            Assert.Equal($"raft: {FileAt("node.conf")}:4: raft.host.http.port = {Port(http)}: "
                + $"port {Port(http)} on 127.0.0.1 is in use by another process\n", first.Error);
            Assert.StartsWith(
                $"raft: {FileAt("node.conf")}:4: raft.members.node-1 = \"127.0.0.1:{Port(remoting)}\": port ",
                second.Error, StringComparison.Ordinal);
            Assert.Equal((3, 3), (first.Code, second.Code));
        }
        Assert.False(Directory.Exists(Path.Combine(_folder, "data")));
    }

    [Fact]
    public async Task A_data_folder_in_use_is_reported_with_its_process()
    {
        using (DataFolder.Open(Path.Combine(_folder, "data", "node-1")))
        {
            var check = await Check();

            Assert.Equal(3, check.Code);
            Assert.Contains(
                $"is in use by another node (process {Environment.ProcessId})", check.Error, StringComparison.Ordinal);
        }
        Assert.Equal(0, (await Check()).Code);
    }

    [Fact]
    public void A_node_does_not_use_an_SQLite_version_with_a_known_vulnerability()
    {
        using var database = new SqliteConnection("Data Source=:memory:");
        database.Open();

        Assert.True(Version.Parse(database.ServerVersion) >= new Version(3, 50, 2), database.ServerVersion);
    }

    [Fact]
    public void The_data_of_a_node_is_readable_only_by_its_own_user()
    {
        // Windows has no such modes. There a new folder has the rights of its parent.
        if (OperatingSystem.IsWindows())
            return;
        const UnixFileMode others = (UnixFileMode)0b000_111_111;
        using var folder = DataFolder.Open(Path.Combine(_folder, "data", "node-1"));
        using var journal = new SqliteConnection($"Data Source={folder.Journal};Pooling=False");
        journal.Open();
        new SqliteCommand("PRAGMA journal_mode = WAL; CREATE TABLE t (x)", journal).ExecuteNonQuery();

        Assert.True(File.Exists($"{folder.Journal}-wal"));
        foreach (var path in Directory.EnumerateFileSystemEntries(folder.Path).Append(folder.Path))
            Assert.True((File.GetUnixFileMode(path) & others) == 0, $"{path}: {File.GetUnixFileMode(path)}");
    }

    private Task<CliRun> Check() =>
        CliRun.Run("node", "--check", "--config", FileAt("node.conf"), "--data", Path.Combine(_folder, "data"));

    private static string Node() => $"""
        include "common.conf"
        raft.node = "node-1"
        raft.host.http.port = {FreePort.Next()}

        """.ReplaceLineEndings("\n");

    private void Write(string name, string text) => File.WriteAllText(FileAt(name), text);

    private string FileAt(string name) => Path.Combine(_folder, name);

    private static TcpListener Taken()
    {
        var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        return listener;
    }

    private static int Port(TcpListener listener) => ((IPEndPoint)listener.LocalEndpoint).Port;
}
