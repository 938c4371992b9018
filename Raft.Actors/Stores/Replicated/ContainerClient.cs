using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Raft.Actors.Client;
using Raft.Actors.Protocol;

namespace Raft.Actors.Replicated;

/// <summary>
/// The client of all containers. It writes keys and values as JSON, sends frames, and reads the answers.
/// </summary>
/// <param name="client">The client of the group.</param>
/// <param name="timeout">The time limit of an operation.</param>
/// <param name="json">The options for the JSON of keys and values; null for the default ones.</param>
/// <param name="locks">Renews the locks of this client, and has its clock.</param>
/// <param name="maxClockDrift">The largest difference between the speeds of two clocks, as a fraction.</param>
internal sealed class ContainerClient(
    RaftClient client, TimeSpan timeout, JsonSerializerOptions? json, LockRenewer locks, double maxClockDrift)
{
    // If a container changes while it is read page by page, the read starts again, at most this many times.
    private const int MaxReadings = 16;

    private volatile ClusterTime? _clusterTime;

    public LockRenewer Locks => locks;

    /// <summary>The reason if the client has stopped, or null.</summary>
    public string? EndedBecause => client.EndedBecause;

    /// <summary>
    /// A time for a command. A frame cannot have negative numbers, and the state machine refuses a time that is too
    /// short.
    /// </summary>
    public static long MillisecondsOf(TimeSpan time) => Math.Max(0, (long)time.TotalMilliseconds);

    /// <summary>What is left of the time limit of an operation, in the range that a timer accepts.</summary>
    public TimeSpan TimeLeft(TimeSpan since) => timeout == Timeout.InfiniteTimeSpan
        ? timeout
        : TimeSpan.FromMilliseconds(Math.Clamp((timeout - (locks.Now - since)).TotalMilliseconds, 0, int.MaxValue));

    /// <exception cref="ArgumentNullException">The value is null. No client could read it.</exception>
    public ReadOnlyMemory<byte> Write<T>(T value)
    {
        ArgumentNullException.ThrowIfNull(value);
        return JsonSerializer.SerializeToUtf8Bytes(value, Contract<T>());
    }

    public T Read<T>(ReadOnlyMemory<byte> bytes) =>
        JsonSerializer.Deserialize(bytes.Span, Contract<T>()) ?? throw new JsonException("it is null");

    public Stored<T> Stored<T>(ContainerFrame answer) => answer is { Blobs: [var bytes], Numbers: [var index] }
        ? new Stored<T>(true, Read<T>(bytes), index)
        : default;

    /// <summary>Sends a command. If the state machine refuses it, the outcome is Refused.</summary>
    public Task<TypedAnswer<T>> Execute<T>(
        ContainerCommand command, Func<ContainerFrame, T> read, CancellationToken cancel) =>
        Execute(command, read, timeout, cancel);

    /// <summary>The same with another time limit.</summary>
    public async Task<TypedAnswer<T>> Execute<T>(
        ContainerCommand command, Func<ContainerFrame, T> read, TimeSpan limit, CancellationToken cancel)
    {
        if (ContainerLimits.NameProblem(command.Name) is { } wrong)
            return new TypedAnswer<T>(new CommandAnswer.Refused(wrong), default);
        var outcome = await client.Submit(new ClientCommand(command.ToBytes()), limit, cancel)
            .ConfigureAwait(false);
        if (outcome is not CommandAnswer.Committed committed)
            return new TypedAnswer<T>(outcome, default);
        if (Understand(committed.Result, read, out var problem) is { } answer)
            return new TypedAnswer<T>(outcome, answer.Value);
        var isRefused = ContainerFrame.Read(committed.Result, out _)?.Op == ContainerOp.Refused;
        return new TypedAnswer<T>(
            isRefused
                ? new CommandAnswer.Refused(problem)
                : new CommandAnswer.Unknown($"the command is applied, but its response cannot be read: {problem}"),
            default);
    }

    /// <summary>Sends a command. The answer is whether it had an effect.</summary>
    public Task<TypedAnswer<bool>> Try(ContainerCommand command, CancellationToken cancel) =>
        Execute(command, answer => answer.WasDone, cancel);

    /// <summary>Sends a command. The answer is its position in the log.</summary>
    public Task<TypedAnswer<long>> Write(ContainerCommand command, CancellationToken cancel) =>
        Execute(command, answer => answer.Index, cancel);

    /// <summary>Sends a command. The answer is the removed value.</summary>
    public Task<TypedAnswer<Stored<T>>> Take<T>(ContainerCommand command, CancellationToken cancel) => Execute(
        command,
        answer => answer is { Blobs: [var bytes] } ? new Stored<T>(true, Read<T>(bytes), answer.Index) : default,
        cancel);

    /// <summary>
    /// Sends a linearizable query. If an entry in the answer may have expired since the last command of the group, this
    /// sends a command with the present time, and reads again.
    /// </summary>
    public async Task<TypedReadAnswer<T>> Ask<T>(
        ContainerFrame query, Func<ContainerFrame, T> read, CancellationToken cancel)
    {
        if (ContainerLimits.NameProblem(query.Text) is { } wrong)
            return new TypedReadAnswer<T>(new ReadAnswer.Unavailable(wrong), default);
        var outcome = await Read(query, cancel).ConfigureAwait(false);
        if (MayHaveExpired(outcome))
        {
            var tick = await Tick(query.Text, cancel).ConfigureAwait(false);
            outcome = tick.IsCommitted
                ? await Read(query, cancel).ConfigureAwait(false)
                : new ReadAnswer.Unavailable($"an entry may have expired, and the cluster's time is unknown: {tick}");
        }

        if (outcome is not ReadAnswer.Value value)
            return new TypedReadAnswer<T>(outcome, default);
        return Understand(value.Result, read, out var problem) is { } answer
            ? new TypedReadAnswer<T>(outcome, answer.Value)
            : new TypedReadAnswer<T>(new ReadAnswer.Unavailable(problem), default);
    }

    /// <summary>Reads a whole container in several pages. All pages are from the same state.</summary>
    /// <param name="op">The kind of the pages.</param>
    /// <param name="name">The container's name.</param>
    /// <param name="parts">The number of blobs of an item.</param>
    /// <param name="read">Creates an item from the blobs at a position.</param>
    /// <param name="cancel">Cancels the wait.</param>
    public async Task<TypedReadAnswer<IReadOnlyList<T>>> AskAll<T>(
        ContainerOp op, string name, int parts, Func<IReadOnlyList<ReadOnlyMemory<byte>>, int, T> read,
        CancellationToken cancel)
    {
        for (var tries = 0; tries < MaxReadings; tries++)
        {
            var items = new List<T>();
            for ((long WrittenAt, long Length)? first = null; ;)
            {
                var query = new ContainerFrame(op, name, [items.Count, ContainerLimits.MaxPageItems], []);
                var page = await Ask(query, frame => Page(frame, parts, read), cancel).ConfigureAwait(false);
                if (!page.IsAnswered)
                    return new TypedReadAnswer<IReadOnlyList<T>>(page.Outcome, null);
                first ??= (page.Value.WrittenAt, page.Value.Length);
                if (first != (page.Value.WrittenAt, page.Value.Length))
                    break;
                items.AddRange(page.Value.Items);
                if (items.Count >= page.Value.Length)
                    return new TypedReadAnswer<IReadOnlyList<T>>(page.Outcome, items);
            }
        }

        return new TypedReadAnswer<IReadOnlyList<T>>(
            new ReadAnswer.Unavailable($"other clients change {name} faster than it can be read"), null);
    }

    // An application without reflection (Native AOT) passes options that have the contracts of its types.
    private JsonTypeInfo<T> Contract<T>()
    {
        var options = json;
        if (JsonSerializer.IsReflectionEnabledByDefault)
            (options ??= JsonSerializerOptions.Default).MakeReadOnly(populateMissingResolver: true);
        return (options ?? throw new InvalidOperationException(
            "reflection is off for JSON: pass the options of a JsonSerializerContext to ReplicatedContainers"))
            .GetTypeInfo<T>();
    }

    private Task<ReadAnswer> Read(ContainerFrame query, CancellationToken cancel) =>
        client.Read(query.ToBytes(), ReadConsistency.Linearizable, timeout, cancel);

    private bool MayHaveExpired(ReadAnswer outcome) =>
        outcome is ReadAnswer.Value value && ContainerFrame.Read(value.Result, out _)?.UntilMs is { } untilMs
        && _clusterTime?.IsBefore(untilMs, locks.Now) != true;

    private async Task<TypedAnswer<long>> Tick(string name, CancellationToken cancel)
    {
        var askedAt = locks.Now;
        var answer = await Execute(new ContainerCommand.Tick(name), done => done.Numbers[1], cancel)
            .ConfigureAwait(false);
        if (answer.IsCommitted)
            _clusterTime = new ClusterTime(answer.Value, askedAt, maxClockDrift);
        return answer;
    }

    private static (long WrittenAt, long Length, List<T> Items) Page<T>(
        ContainerFrame frame, int parts, Func<IReadOnlyList<ReadOnlyMemory<byte>>, int, T> read)
    {
        var items = new List<T>(frame.Blobs.Count / parts);
        for (var at = 0; at < frame.Blobs.Count; at += parts)
            items.Add(read(frame.Blobs, at));
        return (frame.Numbers[0], frame.Numbers[1], items);
    }

    private static Understood<T>? Understand<T>(
        ReadOnlyMemory<byte> bytes, Func<ContainerFrame, T> read, out string problem)
    {
        if (ContainerFrame.Read(bytes, out problem)?.WithoutExpiry() is not { } frame)
            return null;
        if (frame.Op != ContainerOp.Done)
        {
            problem = frame.Text;
            return null;
        }

        try
        {
            return new Understood<T>(read(frame));
        }
        catch (Exception broken) when (broken is JsonException or NotSupportedException)
        {
            problem = $"the stored value is not a {typeof(T).Name}: {broken.Message}";
            return null;
        }
    }

    private sealed record Understood<T>(T Value);
}
