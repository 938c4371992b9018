using System.CommandLine;
using System.Net;
using System.Text;
using System.Text.Json;
using Raft.Actors.Configuration;
using Raft.Host.Api;
using Raft.Host.Client;
using Raft.Host.Configuration;
using Raft.Host.Output;

namespace Raft.Host.Cli;

/// <summary>The common part of the verbs that send requests to a cluster.</summary>
internal abstract class ClientVerb : Verb
{
    /// <summary>The default of --nodes, for all verbs in a shell.</summary>
    public const string NodesVariable = "RAFT_NODES";

    private const string DemoNodes = "http://127.0.0.1:8001,http://127.0.0.1:8002,http://127.0.0.1:8003";

    private readonly Option<bool> _json = new("--json") { Description = "Print the HTTP API's response, in JSON" };

    private readonly Option<string?> _nodes = new("--nodes")
    {
        Description = $"HTTP addresses of nodes; one that runs is enough (default: ${NodesVariable}, or the demo's "
            + "three)",
        HelpName = "URL,URL…",
    };

    private readonly Option<string> _timeout = new("--timeout")
    {
        Description = "Time limit for the whole request, such as 500ms or 2s",
        HelpName = "TIME",
    };

    private readonly AccessOptions _access = new();
    private readonly int _common;
    private EmbeddedGroup? _embedded;

    protected ClientVerb(string name, string description, params string[] examples)
        : base(name, description, examples)
    {
        Add(_json);
        Add(_nodes);
        Add(GroupOption);
        GroupOption.Hidden = !IsForAnyGroup;
        _timeout.DefaultValueFactory = _ => DefaultTimeout;
        Add(_timeout);
        _access.AddTo(this);
        _common = Options.Count;
    }

    /// <summary>Whether it needs no key-value store, and so works on an embedded group too.</summary>
    protected virtual bool IsForAnyGroup => false;

    /// <summary>Whether it also works on all shards of a set.</summary>
    protected virtual bool IsForSets => false;

    /// <summary>Whether it sends its request for a set to the first shard, which carries it out on all.</summary>
    protected virtual bool AsksFirstShard => false;

    /// <summary>The set that <c>--group</c> names, or null.</summary>
    protected EmbeddedSet? Set { get; private set; }

    /// <summary>The default of <c>--timeout</c>.</summary>
    protected virtual string DefaultTimeout => "5s";

    /// <summary>Whether the nodes are those of an application.</summary>
    protected bool IsEmbedded => _embedded is not null || Set is not null;

    /// <summary>The name of the application's group or set; null for the store.</summary>
    protected string? EmbeddedName => _embedded?.Name ?? Set?.Name;

    protected Option<string?> GroupOption { get; } = new("--group")
    {
        Description = "A group of an application, or its set of shards. --nodes is then the address of its MapRaft",
        HelpName = "NAME",
    };

    /// <summary>Moves the options of this class after those of the verb.</summary>
    internal void MoveCommonOptionsToEnd()
    {
        var own = Options.Skip(_common).ToList();
        var common = Options.Take(_common).ToList();
        Options.Clear();
        foreach (var option in own.Concat(common))
            Add(option);
    }

    protected bool WantsJson(ParseResult line) => line.GetValue(_json);

    /// <param name="line">The command line.</param>
    /// <param name="longest">The longest time limit that the verb's route accepts, if it is not the usual one.</param>
    protected ClusterClient Cluster(ParseResult line, TimeSpan? longest = null) => Cluster(line, _embedded, longest);

    /// <summary>The same for another group, such as a shard of <see cref="Set"/>.</summary>
    protected ClusterClient Cluster(ParseResult line, EmbeddedGroup? group, TimeSpan? longest = null) =>
        new(group?.Nodes ?? Nodes(line), TimeoutOf(line), _access.Read(line))
        {
            IsEmbedded = IsEmbedded,
            MaxRequestTimeout = longest,
        };

    /// <summary>A client for the routes of an application's group, which the paths of its members lack.</summary>
    protected ClusterClient MachineGroup(ParseResult line) => MachineGroup(line, _embedded);

    /// <summary>The same for another group, such as a shard of <see cref="Set"/>.</summary>
    protected ClusterClient MachineGroup(ParseResult line, EmbeddedGroup? group) => group is not null
        ? new([.. group.Nodes.Select(EmbeddedGroup.Above).Distinct()], TimeoutOf(line), _access.Read(line))
        {
            IsEmbedded = true,
        }
        : throw new UsageException("--group is missing: this command is for the RaftMachine of an application");

    /// <summary>Finds the members of an embedded group, if the command line names one or has a path.</summary>
    protected override async Task<int?> Prepare(ParseResult line, CancellationToken cancel)
    {
        var (roots, name) = (Nodes(line), line.GetValue(GroupOption));
        if (name is null && roots.All(root => root.AbsolutePath == "/"))
            return null;
        using var client = new ClusterClient(roots, TimeoutOf(line), _access.Read(line)) { IsEmbedded = true };
        if (name is null)
        {
            var (names, refusal) = await EmbeddedGroup.List(client, roots, cancel);
            if (names is null)
            {
                using var store = Cluster(line);
                var nodes = await store.GetStatus(cancel);
                if (nodes.Any(node => node.Status is not null))
                    return null;
                var code = Fail(line, refusal!);
                if (!WantsJson(line) && refusal!.Status == HttpStatusCode.BadRequest)
                    WriteError(line, $"no node of the store responds there either: {nodes[0].Error}");
                return code;
            }

            name = names is [_, _, ..] && IsForAnyGroup
                ? throw new UsageException($"--group is missing: the application has {string.Join(", ", names)}")
                : names[0];
        }

        if (!IsForAnyGroup)
            throw new UsageException(
                $"this command is for the key-value store, and {name} is a group of an application");
        (_embedded, var why) = await EmbeddedGroup.Find(client, roots, name, cancel);
        if (why is null)
            return null;
        // The exact name of a group wins, so a set is looked for only after an application has denied the group.
        Set = why.Status == HttpStatusCode.BadRequest ? await EmbeddedSet.Find(client, roots, name, cancel) : null;
        if (Set is not null && AsksFirstShard)
        {
            (_embedded, why) = await EmbeddedGroup.Find(client, roots, Set.Shards.First().Group, cancel);
            return why is null ? null
                : why.Status != HttpStatusCode.BadRequest ? Fail(line, why)
                : throw new UsageException(
                    $"these hosts lack {name}-1, so they cannot answer for the whole set. Name one shard at a time");
        }

        return Set is null ? Fail(line, why) : IsForSets ? null : throw NeedsOneGroup(Set);
    }

    /// <summary>Runs code for the group, or for each shard of <see cref="Set"/>. Returns the worst exit code.</summary>
    protected async Task<int> ForEachGroup(
        ParseResult line, Func<EmbeddedGroup?, Task<int>> run, CancellationToken cancel)
    {
        if (Set is null)
            return await run(_embedded);
        using var hosts = Cluster(line);
        var code = ExitCode.Done;
        foreach (var shard in Set.Shards)
        {
            var (group, unknown) = await EmbeddedGroup.Find(hosts, Set.Roots, shard.Group, cancel);
            code = Math.Max(code, unknown is null ? await run(group) : Fail(line, unknown));
        }

        return code;
    }

    /// <summary>In a set, adds the name of the shard to a failure.</summary>
    protected HttpAnswer From(EmbeddedGroup? shard, HttpAnswer answer) => answer.Ok || Set is null
        ? answer
        : answer with { Problem = answer.Problem with { Detail = $"{shard!.Name}: {answer.Problem.Detail}" } };

    protected static UsageException NeedsOneGroup(EmbeddedSet set) => new(
        $"{set.Name} is a set of {set.Count} shards, and this command is for one group, such as --group {set.Name}-1");

    /// <summary>Only the first of the nodes.</summary>
    protected ClusterClient FirstNode(ParseResult line) => new([Nodes(line)[0]], TimeoutOf(line), _access.Read(line));

    /// <summary>The nodes' addresses: those on the command line, else in the environment, else the demo's.</summary>
    protected IReadOnlyList<Uri> Nodes(ParseResult line) => NodesOf(line.GetValue(_nodes));

    /// <summary>The value of <c>--nodes</c>, or null.</summary>
    protected string? GivenNodes(ParseResult line) => line.GetValue(_nodes);

    /// <inheritdoc cref="AccessOptions.Given"/>
    protected string GivenAccess(ParseResult line) => _access.Given(line);

    private bool UsesDemoNodes(ParseResult line) =>
        line.GetValue(_nodes) is null
        && string.IsNullOrWhiteSpace(Environment.GetEnvironmentVariable(NodesVariable));

    /// <summary>The nodes' addresses for a value of --nodes; null if the option is absent.</summary>
    internal static IReadOnlyList<Uri> NodesOf(string? value)
    {
        var usual = Environment.GetEnvironmentVariable(NodesVariable);
        return ParseNodes(value ?? (string.IsNullOrWhiteSpace(usual) ? DemoNodes : usual));
    }

    /// <summary>How long to try. A request to a set covers several shards, so its default is longer.</summary>
    protected TimeSpan TimeoutOf(ParseResult line) =>
        Set is not null && IsForSets && line.GetResult(_timeout)?.Implicit != false
            ? TimeSpan.FromSeconds(30)
            : TimeoutOf(line.GetValue(_timeout)!);

    /// <summary>Reads a value of <c>--timeout</c>.</summary>
    internal static TimeSpan TimeoutOf(string text) => Durations.TryParse(text, out var timeout)
        ? timeout
        : throw new UsageException($"--timeout {text}: must be a time such as 500ms or 2s");

    /// <summary>The path of a key, with special characters escaped.</summary>
    internal static string PathOf(string key) => "/v1/kv/" + Uri.EscapeDataString(key);

    /// <summary>Prints the node's answer unchanged.</summary>
    protected static void WriteJson(ParseResult line, HttpAnswer answer) =>
        line.InvocationConfiguration.Output.WriteLine(Encoding.UTF8.GetString(answer.Body));

    /// <summary>Whether the output is a terminal. Then a person reads it, and the verb prints a table.</summary>
    protected static bool IsTerminal(ParseResult line) =>
        line.InvocationConfiguration.Output is TerminalWriter;

    /// <summary>Names the members that the verb does not ask, in one line on standard error.</summary>
    protected static async Task WriteOthers(
        ParseResult line, ClusterClient cluster, IReadOnlyList<NodeView> asked, CancellationToken cancel)
    {
        if (await cluster.FindOthers(asked, cancel) is { Count: > 0 } others)
            WriteError(line, $"not asked: {string.Join(", ", others)}; --nodes or ${NodesVariable} can name them");
    }

    /// <summary>Prints an answer as it came, or as text, or why there is none. Returns the exit code.</summary>
    protected int Report(ParseResult line, HttpAnswer answer, Action<TextWriter> print)
    {
        if (!answer.Ok)
            return Fail(line, answer);
        if (WantsJson(line))
            WriteJson(line, answer);
        else
            print(line.InvocationConfiguration.Output);
        return ExitCode.Done;
    }

    /// <summary>Prints why none of the nodes has sent its status, and returns the exit code.</summary>
    protected int FailWithoutStatus(ParseResult line, IReadOnlyList<NodeView> nodes)
    {
        if (nodes.Select(node => node.Denied ?? node.Foreign).FirstOrDefault(one => one is not null) is { } answer)
            return Fail(line, answer);
        WriteError(line, $"no node responds at {string.Join(", ", nodes.Select(node => node.Address.Authority))}");
        return ExitCode.Unavailable;
    }

    /// <summary>Prints why there is no result, and returns the exit code.</summary>
    protected int Fail(ParseResult line, HttpAnswer answer)
    {
        var problem = answer.Problem;
        if (WantsJson(line))
            line.InvocationConfiguration.Error.WriteLine(JsonSerializer.Serialize(problem, ApiJson.Bodies.ProblemBody));
        else
            WriteError(line, problem.Outcome == "unknown" ? $"outcome unknown: {problem.Detail}" : problem.Detail);
        if (!WantsJson(line) && answer.IsUnanswered && problem.Outcome != "unknown" && UsesDemoNodes(line))
            WriteError(line, $"{CommandLine.ProgramName} demo starts three nodes; "
                + $"--nodes or ${NodesVariable} selects others");
        if (!WantsJson(line) && answer is { Status: HttpStatusCode.ServiceUnavailable, From.Status.Alarm: { } alarm })
            WriteError(line, $"{answer.From.Name}: {alarm}");
        if (!WantsJson(line) && answer.Status == HttpStatusCode.Unauthorized)
            WriteError(line, $"use --token-file or ${AccessOptions.TokenFileVariable} with a file that has a token");
        return CodeOf(answer);
    }

    /// <summary>The exit code for an answer that is not a success.</summary>
    internal static int CodeOf(HttpAnswer answer) => answer.Status switch
    {
        _ when answer.Problem.Outcome == "unknown" => ExitCode.Unknown,
        HttpStatusCode.NotFound or HttpStatusCode.PreconditionFailed or HttpStatusCode.Conflict =>
            answer.IsForeign ? ExitCode.Unavailable : ExitCode.NotFound,
        HttpStatusCode.MisdirectedRequest => ExitCode.Unavailable,
        >= HttpStatusCode.BadRequest and < HttpStatusCode.InternalServerError => ExitCode.Usage,
        _ => ExitCode.Unavailable,
    };

    private static List<Uri> ParseNodes(string text)
    {
        var nodes = new List<Uri>();
        foreach (var part in text.Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries))
        {
            var url = part.Contains("://", StringComparison.Ordinal) ? part : "http://" + part;
            if (!Uri.TryCreate(url, UriKind.Absolute, out var node) || node.Scheme is not ("http" or "https"))
                throw new UsageException($"--nodes {part}: must be an address such as http://127.0.0.1:8001");
            nodes.Add(node);
        }
        return nodes.Count > 0 ? nodes : throw new UsageException(
            "--nodes: names no node; it must have an address such as http://127.0.0.1:8001");
    }
}
