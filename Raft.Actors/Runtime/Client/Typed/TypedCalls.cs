using System.Text.Json;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Actors.Timing;

namespace Raft.Actors.Client;

/// <summary>Sends typed commands and queries as bytes, and reads their replies. Both typed clients use it.</summary>
/// <param name="bytes">The formats of the machine.</param>
internal sealed class TypedCalls(TypedBytes bytes)
{
    private static readonly ReadOnlyMemory<byte> Undescribed = TypedBytes.Refusal(RequestShapes.Undescribed);

    /// <summary>Whether a query may have a null that its types do not declare. A command never may.</summary>
    public bool AllowsNullInQueries { get; init; }

    /// <summary>Whether older nodes may need a query in Akka's format.</summary>
    public bool MovesFromAkka { get; init; }

    /// <summary>Whether each request says which <see cref="RequestShapes"/> this release has.</summary>
    public bool HasTables { get; init; }

    /// <summary>The JSON options of a node's state machine, when it has been created. Null without a node.</summary>
    public static async ValueTask<JsonSerializerOptions?> JsonOf(RaftClient client, CancellationToken cancel)
    {
        if (client.Link is not { Machine: var created } node)
            return null;
        if (!created.IsCompleted)
        {
            await created.WaitAsync(cancel).ConfigureAwait(false);
            await client.Time.Resume();
        }

        return node.Json;
    }

    public Task<TypedAnswer<TReply>> Execute<TReply>(
        Func<object, RaftClient> route, object command, Type declared, TimeSpan timeout, CancellationToken cancel)
    {
        try
        {
            var client = route(command);
            return TableDeclaration.IsDue(client)
                ? DeclareAndSend<TReply>(client, command, declared, timeout, cancel)
                : Send<TReply>(client, command, declared, bytes.HasJson, timeout, cancel);
        }
        catch (Exception broken)
        {
            return Task.FromException<TypedAnswer<TReply>>(broken);
        }
    }

    public async Task<TypedReadAnswer<TReply>> Read<TReply>(
        RaftClient client, object query, Type declared, ClientRead options, TimeSpan timeout, CancellationToken cancel)
    {
        var begun = client.Time.GetTimestamp();
        if (TableDeclaration.IsDue(client)
            && await TableDeclaration.Send(client, timeout, cancel).ConfigureAwait(false) is { } refusal)
            return new(new ReadAnswer.Unavailable($"the catalog lacks this release: {refusal}"), default);
        var (asJson, describes) = (bytes.HasJson, false);
        while (true)
        {
            if ((AllowsNullInQueries
                ? bytes.TryWrite(query, declared, asJson, out var problem)
                : bytes.TryWriteCommand(query, declared, asJson, out problem)) is not { } written)
                return new(new ReadAnswer.Unavailable(problem) { FailureDetails = FailureDetails.Invalid }, default);
            var marked = HasTables ? ShapesOf<TReply>(declared).Mark(written, describes) : written;
            var outcome = await client.Read(options with { Query = marked }, Left(client, timeout, begun), cancel)
                .ConfigureAwait(false);
            if (outcome is not ReadAnswer.Value value)
                return new(outcome, default);
            if (asJson && MovesFromAkka && TypedBytes.IsRefusal(value.Result))
            {
                asJson = false;
                continue;
            }

            if (!describes && TypedBytes.IsRefusal(value.Result) && value.Result.Span.SequenceEqual(Undescribed.Span))
            {
                describes = true;
                continue;
            }

            // A node with version 0.8.0 does not compare shapes, and only names the values that it could not see.
            var answer = TypedReadAnswer<TReply>.Of(outcome, bytes);
            return HasTables && UnseenValues.Problem(value.Result, answer.Value, typeof(TReply), bytes) is { } unseen
                ? new(new ReadAnswer.Unavailable(unseen), default)
                : answer;
        }
    }

    public static TimeSpan Left(RaftClient client, TimeSpan timeout, long begun) => timeout <= TimeSpan.Zero
        ? timeout
        : TimeSpan.FromTicks(Math.Max(1, (timeout - client.Time.GetElapsedTime(begun)).Ticks));

    private Task<TypedAnswer<TReply>> Send<TReply>(
        RaftClient client, object command, Type declared, bool asJson, TimeSpan timeout, CancellationToken cancel)
    {
        if (bytes.TryWriteCommand(command, declared, asJson, out var problem) is not { } written)
            return Refused(problem);
        if (bytes.DifferenceOnReading(command, written, declared) is { } changed)
            return Refused(changed);
        if (bytes.FaultsOf(command, written) is [var fault, ..])
            return Refused(fault.Problem);
        if (HasTables)
            return SendWithShapes<TReply>(client, written, ShapesOf<TReply>(declared), timeout, cancel);
        var sent = client.Submit(new ClientCommand(written), timeout, bytes, TypedAnswer<TReply>.Of, cancel);
        return bytes.HasAkkaForm(written) ? OrInAkkaForm(sent, client, command, declared, timeout, cancel) : sent;

        static Task<TypedAnswer<TReply>> Refused(string why) =>
            Task.FromResult(new TypedAnswer<TReply>(new CommandAnswer.Refused(why), default));
    }

    private RequestShapes ShapesOf<TReply>(Type request) => RequestShapes.Of(bytes.Format!, request, typeof(TReply));

    private async Task<TypedAnswer<TReply>> SendWithShapes<TReply>(
        RaftClient client, ReadOnlyMemory<byte> written, RequestShapes shapes, TimeSpan timeout,
        CancellationToken cancel)
    {
        var begun = client.Time.GetTimestamp();
        var answer = await Submit(describes: false, timeout).ConfigureAwait(false);
        return answer.Outcome is CommandAnswer.NeedsUpgrade { Reason: RequestShapes.Undescribed }
            ? await Submit(describes: true, Left(client, timeout, begun)).ConfigureAwait(false)
            : answer;

        Task<TypedAnswer<TReply>> Submit(bool describes, TimeSpan limit) => client.Submit(
            new ClientCommand(shapes.Mark(written, describes)), limit, bytes, TypedAnswer<TReply>.Of, cancel);
    }

    private async Task<TypedAnswer<TReply>> DeclareAndSend<TReply>(
        RaftClient client, object command, Type declared, TimeSpan timeout, CancellationToken cancel)
    {
        var begun = client.Time.GetTimestamp();
        return await TableDeclaration.Send(client, timeout, cancel).ConfigureAwait(false) is { } refusal
            ? new(refusal, default)
            : await Send<TReply>(client, command, declared, asJson: true, Left(client, timeout, begun), cancel)
                .ConfigureAwait(false);
    }

    /// <summary>While a cluster moves to JSON, some nodes cannot read it.</summary>
    private async Task<TypedAnswer<TReply>> OrInAkkaForm<TReply>(
        Task<TypedAnswer<TReply>> sent, RaftClient client, object command, Type declared, TimeSpan timeout,
        CancellationToken cancel)
    {
        var begun = client.Time.GetTimestamp();
        var answer = await sent.ConfigureAwait(false);
        // Both mean that it is not applied.
        return answer.Outcome is CommandAnswer.NeedsUpgrade or CommandAnswer.Refused
            ? await Send<TReply>(client, command, declared, asJson: false, Left(client, timeout, begun), cancel)
                .ConfigureAwait(false)
            : answer;
    }
}
