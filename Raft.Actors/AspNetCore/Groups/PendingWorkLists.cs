using System.Globalization;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;

namespace Raft.AspNetCore;

/// <summary>The timers of a <c>RaftMachine</c>, and an operator's orders for an effect.</summary>
internal static class PendingWorkLists
{
    /// <exception cref="IOException">The node has stopped.</exception>
    public static HandlerHost MachineOf(GroupSite site) =>
        site.Machine ?? throw new IOException("this node has no state now");

    /// <summary>The timers of the cluster's clock, and then those for a UTC time; the earliest first.</summary>
    public static ListPart Timers(HandlerHost machine, long clockMs, ListRequest asked)
    {
        var work = machine.Applied.PendingWork;
        var all = work.Timers.Concat(work.UtcTimers);
        return ListPart.Of(all, work.TimerCount, asked.From, asked.Count, timer => new JsonObject
        {
            ["name"] = timer.Name,
            ["dueAt"] = timer.IsUtc ? TimeOf(timer.DueMs) : null,
            ["dueInMs"] = timer.IsUtc ? null : Math.Max(0, timer.DueMs - clockMs),
            ["command"] = CommandText.Of(timer.Command),
        });
    }

    /// <summary>Retries an effect now or gives it up, with an entry of the log that names the operator.</summary>
    public static async Task Order(GroupSite site, HttpContext context, EntryCause cause)
    {
        if (await ContentsApi.Begin(site, context, "machine") is not { } asked)
            return;
        var name = (string)context.Request.RouteValues["id"]!;
        var user = OperatorAccess.UserOf(context);
        var (outcome, answer) = await OrderOne(site, name, cause, user, asked.Timeout, context.RequestAborted);
        await (answer is CommandAnswer.Committed done
            ? ContentsApi.Send(context, new JsonObject { ["id"] = name, ["index"] = done.Index })
            : Problems.Write(context, ProblemOf(name, outcome, answer)));
    }

    /// <summary>Why an order of <see cref="OrderOne"/> has not succeeded.</summary>
    public static ProblemBody ProblemOf(
        string name, EffectRequestOutcome outcome, CommandAnswer answer) => outcome switch
        {
            EffectRequestOutcome.NoEffect => new(
                "Not found", StatusCodes.Status404NotFound,
                $"There is no effect '{name}'. It may have succeeded meanwhile."),
            EffectRequestOutcome.Running => Problems.BodyOf(
                new CommandAnswer.Refused($"An attempt of {name} is running. Retry it when that has failed.")),
            _ => Problems.BodyOf(
                answer is CommandAnswer.Failed failed ? new CommandAnswer.Refused(failed.Reason) : answer),
        };

    /// <summary>Orders one effect, and returns the result of the order's entry.</summary>
    /// <param name="site">The request.</param>
    /// <param name="name">The effect's id, as operators see it.</param>
    /// <param name="cause"><see cref="EntryCause.Tick"/> retries, and <see cref="EntryCause.Effect"/> gives up.</param>
    /// <param name="user">The operator's name for the log.</param>
    /// <param name="timeout">The time limit.</param>
    /// <param name="cancel">Cancels the wait.</param>
    public static async Task<(EffectRequestOutcome Outcome, CommandAnswer Answer)> OrderOne(
        GroupSite site, string name, EntryCause cause, string user, TimeSpan timeout, CancellationToken cancel)
    {
        if (IdOf(name) is not { } id || id.In(site.Group.Name) != name
            || site.Machine?.Applied.PendingWork.Has(id) != true)
            return (EffectRequestOutcome.NoEffect, new CommandAnswer.Refused($"there is no effect '{name}'"));
        var entry = new MachineEntry(cause, Timer: user, Effect: id);
        var answer = await site.Group.Client.Execute(entry.Write(), timeout, cancel);
        return (EffectRequest.OutcomeOf(answer), answer);
    }

    private static EffectId? IdOf(string name) => name.Split('-') is [.., var index, var number]
        && long.TryParse(index, CultureInfo.InvariantCulture, out var one)
        && long.TryParse(number, CultureInfo.InvariantCulture, out var other)
            ? new EffectId(one, other)
            : null;

    // A timer is rounded up to a millisecond, which can be after the last time of .NET.
    private static DateTimeOffset TimeOf(long unixMs) =>
        DateTimeOffset.FromUnixTimeMilliseconds(Math.Min(unixMs, DateTimeOffset.MaxValue.ToUnixTimeMilliseconds()));
}
