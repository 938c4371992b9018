using Raft.Actors.Client;
using Raft.Actors.Store;

namespace Raft.Host.Store;

/// <summary>A limit that refuses requests. The client and the log get the same words, with the setting.</summary>
/// <param name="Problem">What is wrong, as sentences. It has no part of a request.</param>
/// <param name="Setting">The setting that changes the limit, or null if there is none.</param>
internal sealed record Limit(string Problem, string? Setting)
{
    private const string Http = "raft.host.http.";

    public static readonly Limit ResponseMemory = new(
        "The node has no memory left for more responses, or for more to this address.", Http + "max-response-memory");

    public static readonly Limit StalledWatch = new(
        "A watch was broken off, because its client did not read and others waited for its memory.",
        ResponseMemory.Setting);

    public static readonly Limit LargeRevision = new(
        "A watch was ended as compacted, because the events of one revision had more than an eighth of the memory, and "
        + "more than 64 MiB. Change fewer keys at a time, or watch without previous values.",
        "raft.memory");

    public static readonly Limit ResponseSize = new(
        "The result is too large for the memory for responses.", ResponseMemory.Setting);

    public static readonly Limit ResponseDisk = new(
        "The node has no disk space left for large responses. They use at most half of the free space.",
        Http + "max-response-disk");

    public static readonly Limit Overtaken = new(PagedReads.Overtaken.Reason, "raft.memory");

    public static readonly Limit Fields = new("The request has too many fields and elements.", ResponseMemory.Setting);

    public static readonly Limit CommandSize = new("The request is larger than a command.", "raft.max-command-size");

    public static readonly Limit BodyMemory = new(
        "The node has no memory left for more bodies, or for more from this address.", Http + "max-body-memory");

    public static readonly Limit BodyRate = new("The body arrived too slowly.", Http + "min-body-rate");

    public static readonly Limit ConnectionMemory = new(
        "The node has no memory left for more connections, open requests and watches, or for more of this address.",
        Http + "max-connection-memory");

    public static readonly Limit Connections = new("Too many connections are open.", Http + "max-connections");

    public static readonly Limit ConnectionsOfAddress = Connections with
    {
        Setting = Http + "max-connections-per-address",
    };

    public static readonly Limit Watchers = new("Too many clients watch this node.", "raft.host.watch.max-watchers");

    public static readonly Limit RangeWrites = new("Too many writes with ranges are waiting.", null);

    public static readonly Limit Logins = new("Too many passwords wait for their check.", null);

    public static readonly Limit Users =
        new("The cluster has as many users, roles or permissions as it may have.", null);

    public static readonly Limit MessageSize = new("A response of gRPC has less than 2 GiB. Read in pages.", null);

    private static readonly Limit Quota = new("The keys below a prefix have reached their quota.", "raft quota");

    /// <summary>The problem and its setting.</summary>
    public string Text => Setting is null ? $"{Problem} This limit has no setting." : $"{Problem} See {Setting}.";

    public static Limit HeadSize(int bytes) =>
        new($"The request's target and headers may have {bytes} bytes together.", Http + "max-header-size");

    public static Limit RequestRate(int most) =>
        new($"At most {most} requests a second are served to one address.", Http + "max-requests-per-second");

    public static Limit BodySize(string what, int bytes) => new($"The {what} has more than {bytes} bytes.", null);

    /// <summary>The limit of the store behind a reply, or null. The leader logs its own refusals.</summary>
    public static Limit? Of(KeyValueReply reply) => reply switch
    {
        KeyValueReply.OverQuota => Quota,
        KeyValueReply.Rejected
        {
            Problem: StoreProblem.TooManyOperations or StoreProblem.TooManyKeys or StoreProblem.TooManyBytes
            or StoreProblem.ResultTooLarge or StoreProblem.LeaseTooLarge or StoreProblem.TooManyLeases
            or StoreProblem.CommonPrefixTooLong,
        } over => new Limit(over.Reason, null),
        _ => null,
    };
}
