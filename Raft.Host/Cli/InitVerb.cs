using System.CommandLine;
using System.Globalization;
using System.Text.Json.Nodes;
using Raft.Actors.Protocol;
using Raft.Host.Api;
using Raft.Host.Configuration;
using Raft.Host.Init;
using Raft.Host.Output;

namespace Raft.Host.Cli;

/// <summary><c>raft init</c>: writes the configuration of a new cluster.</summary>
internal sealed class InitVerb : Verb
{
    private readonly Option<string?> _nodes = new("--nodes")
    {
        Description = "The hosts, each with an optional name (db-1=10.0.0.1), "
            + $"or a number of nodes on this computer; at most {PlannedNode.Most}",
        HelpName = "HOST,HOST…|N",
    };

    private readonly Option<string?> _add = new("--add")
    {
        Description = "Write the files of one more node into the folder of an existing cluster",
        HelpName = "NAME=HOST",
    };

    private readonly Option<string?> _client = new("--client")
    {
        Description = "Write a certificate and a key for a client into the folder of an existing cluster",
        HelpName = "NAME",
    };

    private readonly Option<string?> _renew = new("--renew")
    {
        Description = "Replace the certificate and the key of a node or a client, or the certificate of the CA "
            + $"({ClusterFolder.AuthorityName})",
        HelpName = "NODE",
    };

    private readonly Option<string> _out = new("--out")
    {
        Description = "The folder to write; it must be empty or new",
        HelpName = "DIR",
        Required = true,
    };

    private readonly Option<bool> _certificates = new("--with-certificates")
    {
        Description = "HTTPS, TLS between the nodes, a secret and tokens, "
            + "from a new private CA",
    };

    private readonly Option<bool> _trusted = new("--trusted-network")
    {
        Description = "Instead of certificates: anyone who reaches the nodes can read and write everything",
    };

    private readonly Option<string?> _names = new("--also-named")
    {
        Description = "More names by which clients reach the nodes, such as that of a load balancer; "
            + "each certificate has them",
        HelpName = "HOST,HOST…",
    };

    private readonly Option<string?> _name = new("--name")
    {
        Description = "The cluster's id (default: the folder's name and a random suffix)",
        HelpName = "ID",
    };

    private readonly Option<int> _httpPort =
        Port("--http-port", "Port for clients; nodes on the same host get the next ones", 8001);
    private readonly Option<int> _peerPort = Port("--peer-port", "Port for the other nodes; likewise", 9001);
    private readonly Option<bool> _json = new("--json") { Description = "Print the result in JSON" };

    public InitVerb()
        : base(
            "init",
            "Write the configuration of a new cluster. One file that all nodes share, one for each node, and with "
                + "--with-certificates all certificates, tokens and the secret. For other servers there is a folder "
                + "for each, to copy. Only --renew overwrites files. --add sets raft.join for first nodes that "
                + "could bootstrap a cluster by themselves.",
            "raft init --nodes 3 --out trial                 # three on this computer, on 8001 to 8003",
            "raft init --nodes 10.0.0.1,10.0.0.2,10.0.0.3 --out prod --with-certificates",
            "raft init --nodes a=db-1.lan,b=db-2.lan,c=db-3.lan --out lan --trusted-network",
            "raft init --add node-4=10.0.0.4 --out my-cluster   # later: one more node",
            "raft init --client shop --out my-cluster           # a certificate for the user shop",
            "raft init --renew node-1 --out my-cluster          # a new certificate before the old one expires")
    {
        foreach (var option in new Option[]
        {
            _nodes, _add, _client, _renew, _out, _certificates, _trusted, _name, _names, _httpPort, _peerPort, _json,
        })
            Add(option);
    }

    protected override Task<int> Run(ParseResult line, CancellationToken cancel)
    {
        var (folder, certificates, trusted) =
            (line.GetValue(_out)!, line.GetValue(_certificates), line.GetValue(_trusted));
        if (new[] { _nodes, _add, _client, _renew }.Count(option => line.GetValue(option) is not null) != 1)
            throw new UsageException("use either --nodes (a new cluster), --add (one more node), --client "
                + "(a certificate for a client) or --renew (a new certificate)");
        if (line.GetValue(_client) is { } client)
            return Task.FromResult(SignClient(line, folder, client, renews: false));
        if (line.GetValue(_add) is { } added)
            return Task.FromResult(AddNode(line, folder, added));
        if (line.GetValue(_renew) is { } renewed)
            return Task.FromResult(Renew(line, folder, renewed));
        var nodes = PlannedNode.Read(line.GetValue(_nodes)!, Within(line, _httpPort), Within(line, _peerPort));
        Check(nodes, certificates, trusted);
        var cluster = line.GetValue(_name) ?? NameFor(folder);
        if (!NodeId.IsValid(cluster))
            throw new UsageException($"--name {cluster}: must be 1 to 64 letters, digits, '-', '_' or '.'");
        try
        {
            if (File.Exists(folder) || (Directory.Exists(folder) && Directory.EnumerateFileSystemEntries(folder).Any()))
                throw new UsageException($"--out {folder}: the folder is not empty; use an empty or new one");
            var files = new ClusterFiles(cluster, nodes, certificates, isOpen: trusted && !certificates, Names(line))
                .Write(folder);
            Tell(line, folder, cluster, nodes, certificates, files);
            if (!line.GetValue(_json))
                TellOrder(line.InvocationConfiguration.Output);
        }
        catch (Exception broken) when (broken is IOException or UnauthorizedAccessException)
        {
            throw new UsageException($"--out {folder}: {broken.Message}");
        }
        return Task.FromResult(ExitCode.Done);
    }

    private int AddNode(ParseResult line, string folder, string added)
    {
        var cluster = ClusterFolder.Open(folder, Names(line));
        try
        {
            var (node, files, changed) = cluster.Add(added);
            TellNames(line, cluster, isOfNode: cluster.IsSecure);
            var output = line.InvocationConfiguration.Output;
            if (line.GetValue(_json))
            {
                output.WriteLine(new JsonObject
                {
                    ["cluster"] = cluster.ClusterId,
                    ["node"] = node.Name,
                    ["address"] = node.PeerAddress,
                    ["changed"] = new JsonArray([.. changed.Select(file => JsonValue.Create(file))]),
                    ["files"] = new JsonArray([.. files.Select(file => JsonValue.Create(file))]),
                }.ToJsonString());
                return ExitCode.Done;
            }
            output.WriteLine($"wrote {Files(files.Count)} for {node.Name} of {cluster.ClusterId}");
            output.WriteLine();
            TellChanged(output, folder, changed);
            TellStart(output, folder, [node]);
            output.WriteLine();
            output.WriteLine("Then add it to the cluster:");
            output.WriteLine($"  {CommandLine.ProgramName} add {node.Name} {node.PeerAddress}");
            return ExitCode.Done;
        }
        catch (Exception broken) when (broken is IOException or UnauthorizedAccessException)
        {
            throw new UsageException($"--out {folder}: {broken.Message}");
        }
    }

    private int SignClient(ParseResult line, string folder, string name, bool renews)
    {
        try
        {
            var (cluster, output) = (ClusterFolder.Open(folder), line.InvocationConfiguration.Output);
            var (files, end) = cluster.SignClient(name, renews);
            TellNames(line, cluster, isOfNode: false);
            if (line.GetValue(_json))
            {
                output.WriteLine(Signed("client", name, end, files));
                return ExitCode.Done;
            }
            output.WriteLine($"wrote {string.Join(" and ", files)} for {name}; they expire on {end:yyyy-MM-dd}");
            if (renews)
                return ExitCode.Done;
            output.WriteLine();
            output.WriteLine($"The certificate has the rights of the user {name}. To add that user:");
            output.WriteLine($"  etcdctl user add {name} --no-password");
            if (!cluster.AcceptsCertificates)
                output.WriteLine("The nodes ask for no certificate yet. Add this to common.conf, and restart them:\n"
                    + "  raft.host.http.tls { client-authority = \"certificates/ca.pem\", "
                    + "require-client-certificate = off }");
            return ExitCode.Done;
        }
        catch (Exception broken) when (broken is IOException or UnauthorizedAccessException)
        {
            throw new UsageException($"--out {folder}: {broken.Message}");
        }
    }

    private static string Signed(string kind, string? name, DateTimeOffset end, IEnumerable<string> files) =>
        new JsonObject
        {
            [kind] = name,
            ["expires"] = end.ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture),
            ["files"] = new JsonArray([.. files.Select(file => JsonValue.Create(file))]),
        }.ToJsonString();

    private int Renew(ParseResult line, string folder, string name)
    {
        try
        {
            var cluster = ClusterFolder.Open(folder, Names(line));
            if (cluster.IsClient(name))
                return SignClient(line, folder, name, renews: true);
            var (node, files, end) = cluster.Renew(name);
            TellNames(line, cluster, isOfNode: node is not null);
            var output = line.InvocationConfiguration.Output;
            if (line.GetValue(_json))
            {
                output.WriteLine(Signed("node", node?.Name, end, files));
                return ExitCode.Done;
            }
            output.WriteLine($"The new certificate of {node?.Name ?? "the CA"} expires on {end:yyyy-MM-dd}");
            output.WriteLine();
            output.WriteLine(node is null
                ? "Copy certificates/ca.pem to every machine and to the clients. The nodes use it within a second."
                : $"Copy certificates/{name}.pem and {name}.key to the machine of {name}. The node uses them within a "
                    + "second for new connections.");
            return ExitCode.Done;
        }
        catch (Exception broken) when (broken is IOException or UnauthorizedAccessException)
        {
            throw new UsageException($"--out {folder}: {broken.Message}");
        }
    }

    private static void TellOrder(TextWriter output)
    {
        output.WriteLine();
        output.WriteLine("When all nodes run, bootstrap the cluster, once:");
        output.WriteLine($"  {CommandLine.ProgramName} bootstrap");
    }

    private void TellNames(ParseResult line, ClusterFolder cluster, bool isOfNode)
    {
        var error = line.InvocationConfiguration.Error;
        if (!isOfNode && line.GetValue(_names) is not null)
            error.WriteLine("--also-named has no effect here: it is for the certificate of a node");
        else if (cluster.NewNames.Count > 0)
            error.WriteLine($"This certificate also names {string.Join(", ", cluster.NewNames)}. Add that to "
                + "raft.host.http.names in common.conf, so that later certificates have it too");
    }

    private string[] Names(ParseResult line)
    {
        var names = (line.GetValue(_names) ?? "").Split(
            ',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        return names.FirstOrDefault(name => Uri.CheckHostName(name) == UriHostNameType.Unknown) is { } wrong
            ? throw new UsageException($"--also-named {wrong}: must be a host such as raft.example.com")
            : names;
    }

    private static string Files(int count) =>
        string.Create(CultureInfo.InvariantCulture, $"{count} file{(count == 1 ? "" : "s")}");

    // The nodes get a data folder of their own, because data/ may have the nodes of a demo.
    private static string StartOf(string folder, PlannedNode node) =>
        $"{CommandLine.ProgramName} node --config {ShellHint.Word(Path.Combine(folder, $"{node.Name}.conf"))} "
        + $"--data {ShellHint.Word(Path.Combine(folder, "data"))}";

    private static void TellChanged(TextWriter output, string folder, IReadOnlyList<string> changed)
    {
        if (changed.Count == 0)
            return;
        output.WriteLine("The first nodes now have raft.join = on, so that they never start a second cluster.");
        output.WriteLine("If the cluster has never run, give their very first start --set raft.join=off.");
        var copies = changed.Where(file => file.Contains('/', StringComparison.Ordinal)).ToList();
        if (copies.Count > 0)
            output.WriteLine("Copy each of these files to its machine. The node needs no restart:");
        foreach (var file in copies)
            output.WriteLine($"  {Path.Combine(folder, file)}");
        output.WriteLine();
    }

    private static void TellStart(TextWriter output, string folder, IReadOnlyList<PlannedNode> nodes)
    {
        if (nodes.All(node => node.IsLoopback))
        {
            output.WriteLine(nodes.Count == 1 ? "Start the node:" : "Start each node in its own terminal:");
            foreach (var node in nodes)
                output.WriteLine("  " + StartOf(folder, node));
            return;
        }
        output.WriteLine("Copy to each machine its own folder:");
        foreach (var node in nodes)
            output.WriteLine(
                $"  scp -r {ShellHint.Word(Path.Combine(folder, ClusterFiles.Machines, node.Name))} {node.Host}:raft");
        output.WriteLine();
        output.WriteLine("For a service, follow the top of hocon/systemd/raft@.service on each machine, and run:");
        foreach (var node in nodes)
            output.WriteLine($"  systemctl enable --now raft@{node.Name}");
        output.WriteLine();
        output.WriteLine("Or start the node by hand, but not both: the service keeps its data in /var/lib/raft.");
        foreach (var node in nodes)
            output.WriteLine("  " + StartOf("raft", node));
    }

    private static Option<int> Port(string name, string description, int usual) =>
        new(name) { Description = description, HelpName = "PORT", DefaultValueFactory = _ => usual };

    private static int Within(ParseResult line, Option<int> port) =>
        line.GetValue(port) is var value && value is >= 1 and <= 65000
            ? value
            : throw new UsageException($"{port.Name} {value}: must be from 1 to 65000");

    private static void Check(IReadOnlyList<PlannedNode> nodes, bool certificates, bool trusted)
    {
        var ports = nodes.SelectMany(node => new[] { (node.Host, node.HttpPort), (node.Host, node.PeerPort) }).ToList();
        if (ports.Distinct().Count() != ports.Count)
            throw new UsageException(
                "--http-port and --peer-port: the two ranges of ports overlap; change one of them");
        if (!certificates && !trusted && nodes.FirstOrDefault(node => !node.IsLoopback) is { } open)
            throw new UsageException(
                $"--nodes {open.Host}: other machines can reach this host: add --with-certificates, "
                    + "or --trusted-network if all of them may read and write everything");
    }

    // Two clusters from folders with the same name must have different ids.
    private static string NameFor(string folder)
    {
        var name = string.Concat(Path.GetFileName(Path.GetFullPath(folder).TrimEnd(Path.DirectorySeparatorChar))
            .Where(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_' or '.'));
        name = name.Length == 0 ? "raft" : name[..Math.Min(name.Length, 40)];
        return $"{name}-{System.Security.Cryptography.RandomNumberGenerator.GetHexString(6, lowercase: true)}";
    }

    private void Tell(
        ParseResult line,
        string folder,
        string cluster,
        IReadOnlyList<PlannedNode> nodes,
        bool certificates,
        IReadOnlyCollection<string> files)
    {
        var output = line.InvocationConfiguration.Output;
        var urls = string.Join(',', nodes.Select(node => node.Url(certificates)));
        if (line.GetValue(_json))
        {
            output.WriteLine(new JsonObject
            {
                ["cluster"] = cluster,
                ["folder"] = folder,
                ["nodes"] = urls,
                ["files"] = new JsonArray([.. files.Select(file => JsonValue.Create(file))]),
            }.ToJsonString());
            return;
        }
        output.WriteLine($"wrote {Files(files.Count)} for {cluster} into {folder}");
        output.WriteLine();
        TellStart(output, folder, nodes);
        output.WriteLine();
        output.WriteLine("For the other commands, set:");
        output.WriteLine("  " + ShellHint.Set(ClientVerb.NodesVariable, urls));
        if (!certificates)
            return;
        output.WriteLine(
            "  " + ShellHint.Set(AccessOptions.AuthorityVariable, Path.Combine(folder, "certificates", "ca.pem")));
        output.WriteLine("  " + ShellHint.Set(AccessOptions.TokenFileVariable, Path.Combine(folder, "admin.token")));
        output.WriteLine();
        output.WriteLine(
            $"Clients without a token, such as Kubernetes, use the files in {Path.Combine(folder, "clients")}.");
        output.WriteLine(
            $"Keep {Path.Combine(folder, "certificates", "ca.key")} to yourself: it signs certificates for new nodes.");
    }
}
