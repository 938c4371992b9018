using System.CommandLine;
using System.Text.Json;
using Raft.Host.Api;
using Raft.Host.Client;
using Raft.Host.Configuration;
using Raft.Host.Nodes;
using Raft.Host.Output;
using Spectre.Console;

namespace Raft.Host.Cli;

/// <summary><c>raft watch [PREFIX]</c>: the changes of the store, as they happen.</summary>
internal sealed class WatchVerb : ClientVerb
{
    private readonly Argument<string?> _prefix = new("KEY|PREFIX")
    {
        Description = "Only keys that begin with this (default: all keys)",
        Arity = ArgumentArity.ZeroOrOne,
    };

    private readonly Option<bool> _exact = new("--exact")
    {
        Description = "Only this key, not all keys that begin with it",
    };

    private readonly Option<long?> _from = new("--from")
    {
        Description = "Begin at this index (default: now). If the node no longer has these changes, it sends the "
            + "current keys",
        HelpName = "INDEX",
    };

    private readonly Option<int?> _count = new("--count")
    {
        Description = "Exit after this many changes",
        HelpName = "N",
    };

    public WatchVerb()
        : base(
            "watch",
            "Print every change as it happens. One line each: index, set or delete, key, value. "
                + "Reconnects to another node on failure and misses no change. "
                + "Ctrl-C stops it (exit code 0; 130 if --count was not reached).",
            "raft watch                      # everything",
            "raft watch user/                # only keys that begin with user/",
            "raft watch deploy --exact --count 1   # wait until the key deploy changes",
            "raft watch --from 1 --json      # from the beginning on, one JSON object per line")
    {
        Add(_prefix);
        Add(_exact);
        Add(_from);
        Add(_count);
    }

    protected override async Task<int> Run(ParseResult line, CancellationToken cancel)
    {
        using var cluster = Cluster(line);
        using var stop = new StopSignals();
        var (query, left) = (Query(line), Positive(_count, line.GetValue(_count)) ?? long.MaxValue);
        var watch = new WatchClient(cluster, message => WriteError(line, message));
        try
        {
            await foreach (var body in watch.Watch(
                query, Positive(_from, line.GetValue(_from)), TimeoutOf(line), stop.Token))
            {
                Print(line, body);
                if (body.Event == "change" && --left == 0)
                    return ExitCode.Done;
            }
        }
        catch (OperationCanceledException) when (stop.Token.IsCancellationRequested)
        {
            return line.GetValue(_count) is null ? ExitCode.Done : ExitCode.Interrupted;
        }
        return Fail(line, watch.Refusal!);
    }

    private string Query(ParseResult line)
    {
        if (line.GetValue(_prefix) is { } prefix)
            return (line.GetValue(_exact) ? "key=" : "prefix=") + Uri.EscapeDataString(prefix);
        return line.GetValue(_exact) ? throw new UsageException("--exact: KEY is missing: add it") : "";
    }

    private static long? Positive(Option option, long? number) =>
        number is null or > 0 ? number : throw new UsageException($"{option.Name} {number}: must be above 0");

    private void Print(ParseResult line, WatchBody body)
    {
        var output = line.InvocationConfiguration.Output;
        if (body.Event == "progress" || (body.Event is "start" or "listed" && !WantsJson(line)))
            return;
        if (WantsJson(line))
            output.WriteLine(JsonSerializer.Serialize(body, WatchJson.Bodies.WatchBody));
        else if (body.Event == "lost")
            WriteError(line, (body.After > body.Index
                    ? $"the cluster began anew: it is at {body.Index}, and this watch was at {body.After}; "
                    : $"the node no longer has the changes after {body.After} up to {body.Index}; ")
                + $"these are the {body.Keys} current keys:");
        else if (IsTerminal(line))
            Terminal.Out.MarkupLine(Coloured(body));
        else
            output.WriteLine(Plain(body));
        output.Flush();
    }

    private static string Plain(WatchBody body) => body.Deleted is true
        ? $"{body.Index}\tdelete\t{ShowVerb.Plain(body.Key!)}"
        : $"{body.Index}\tset\t{ShowVerb.Plain(body.Key!)}\t{Value(body)}";

    private static string Coloured(WatchBody body) => body.Deleted is true
        ? $"[grey]{body.Index,6}[/]  [red]delete[/] {Markup.Escape(ShowVerb.Plain(body.Key!))}"
        : $"[grey]{body.Index,6}[/]  [green]set[/]    {Markup.Escape(ShowVerb.Plain(body.Key!))} "
            + $"= {Markup.Escape(Value(body))}";

    private static string Value(WatchBody body) =>
        ShowVerb.Value(new ListItemBody(body.Key!, body.Value, body.ValueBase64, body.Index));
}
