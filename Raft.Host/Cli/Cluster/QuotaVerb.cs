using System.CommandLine;
using System.Globalization;
using System.Text.Json;
using Raft.Host.Api;
using Raft.Host.Client;
using Raft.Host.Configuration;
using Raft.Host.Output;

namespace Raft.Host.Cli;

/// <summary><c>raft quota TASK</c>: limits for the bytes of keys and values.</summary>
internal sealed class QuotaVerb : Verb
{
    public QuotaVerb()
        : base(
            "quota",
            "Limit the bytes of all keys and values, or of those below a prefix.",
            "raft quota set \"\" 2GiB              # all keys together",
            "raft quota set /orders/ana/ 10MiB   # the keys that begin with /orders/ana/",
            "raft quota list",
            "raft quota remove /orders/ana/")
    {
        foreach (var task in new QuotaTaskVerb[] { new SetQuotaVerb(), new RemoveQuotaVerb(), new ListQuotasVerb() })
        {
            task.MoveCommonOptionsToEnd();
            Add(task);
        }
    }

    protected override Task<int> Run(ParseResult line, CancellationToken cancel) => throw new UsageException(
        $"a command is missing: one of {string.Join(", ", Subcommands.Select(verb => verb.Name))}");
}

/// <summary>The common part of the verbs for quotas: each prints all quotas.</summary>
internal abstract class QuotaTaskVerb(string name, string description, params string[] examples)
    : ClientVerb(name, description, examples)
{
    protected static Argument<string> PrefixArgument() => new("PREFIX")
    {
        Description = "What the keys begin with; \"\" for all keys",
    };

    protected abstract Task<HttpAnswer> Ask(ParseResult line, ClusterClient cluster, CancellationToken cancel);

    protected override async Task<int> Run(ParseResult line, CancellationToken cancel)
    {
        using var cluster = Cluster(line);
        var answer = await Ask(line, cluster, cancel);
        return Report(line, answer, output =>
        {
            foreach (var quota in answer.Read(ApiJson.Bodies.QuotasBody).Quotas)
                output.WriteLine($"{(quota.Prefix.Length == 0 ? "all keys" : TerminalText.Plain(quota.Prefix))}"
                    + $"\t{SetQuotaVerb.SizeOf(quota.Used ?? 0)} of {SetQuotaVerb.SizeOf(quota.Bytes)}");
        });
    }
}

/// <summary><c>raft quota set PREFIX SIZE</c>.</summary>
internal sealed class SetQuotaVerb : QuotaTaskVerb
{
    private static readonly (string Unit, long Bytes)[] Units =
        [("KiB", 1L << 10), ("MiB", 1L << 20), ("GiB", 1L << 30), ("B", 1), ("", 1)];

    private readonly Argument<string> _prefix = PrefixArgument();
    private readonly Argument<string> _size = new("SIZE") { Description = "The most bytes, such as 500KiB or 2GiB" };

    public SetQuotaVerb()
        : base(
            "set",
            "Set a quota. A write that would exceed it is refused. Stored data stays.",
            "raft quota set /orders/ana/ 10MiB")
    {
        Add(_prefix);
        Add(_size);
    }

    protected override Task<HttpAnswer> Ask(ParseResult line, ClusterClient cluster, CancellationToken cancel) =>
        cluster.Write(
            HttpMethod.Put, "/v1/quotas",
            JsonSerializer.SerializeToUtf8Bytes(
                new QuotaBody(line.GetValue(_prefix)!, BytesOf(line.GetValue(_size)!)), ApiJson.Bodies.QuotaBody),
            null, cancel);

    /// <summary>The exact size in its largest unit, as the user set it.</summary>
    public static string SizeOf(long bytes)
    {
        var (unit, size) = Units.Where(known => bytes > 0 && bytes % known.Bytes == 0 && known.Unit.Length > 0)
            .DefaultIfEmpty((Unit: "B", Bytes: 1)).MaxBy(known => known.Bytes);
        return string.Create(CultureInfo.InvariantCulture, $"{bytes / size}{unit}");
    }

    private static long BytesOf(string text)
    {
        var (unit, bytes) = Units.First(known => text.EndsWith(known.Unit, StringComparison.Ordinal));
        return long.TryParse(
            text[..^unit.Length], NumberStyles.None, CultureInfo.InvariantCulture, out var count)
            && count <= long.MaxValue / bytes
            ? count * bytes
            : throw new UsageException($"{text}: must be a size such as 500KiB, 10MiB or 2GiB");
    }
}

/// <summary><c>raft quota remove PREFIX</c>.</summary>
internal sealed class RemoveQuotaVerb : QuotaTaskVerb
{
    private readonly Argument<string> _prefix = PrefixArgument();

    public RemoveQuotaVerb()
        : base("remove", "Remove the quota of a prefix.", "raft quota remove /orders/ana/") => Add(_prefix);

    protected override Task<HttpAnswer> Ask(ParseResult line, ClusterClient cluster, CancellationToken cancel) =>
        cluster.Write(
            HttpMethod.Delete, "/v1/quotas?prefix=" + Uri.EscapeDataString(line.GetValue(_prefix)!), null, null,
            cancel);
}

/// <summary><c>raft quota list</c>.</summary>
internal sealed class ListQuotasVerb()
    : QuotaTaskVerb("list", "List the quotas and how much of each is used.", "raft quota list")
{
    protected override Task<HttpAnswer> Ask(ParseResult line, ClusterClient cluster, CancellationToken cancel) =>
        cluster.Get("/v1/quotas", cancel);
}
