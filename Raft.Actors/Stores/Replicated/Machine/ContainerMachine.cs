using System.Collections.Immutable;
using Raft.Actors.Machines;
using static Raft.Actors.Replicated.ContainerCommand;

namespace Raft.Actors.Replicated;

/// <summary>
/// The state machine of named values, dictionaries, lists and locks in one group. A counter is a value, a set is a
/// dictionary, and a queue is a list. A write is one small command, also for a large container. Use it with
/// <see cref="ReplicatedContainers"/>.
/// </summary>
/// <remarks>
/// Keys and values are bytes. The first write creates a container, and an empty container is removed. A container keeps
/// its kind: for example, a write to a list is refused if the name is a dictionary.
/// </remarks>
public sealed partial class ContainerMachine : IStateMachine, IHashedState
{
    private ImmutableSortedDictionary<string, Container> _containers =
        ImmutableSortedDictionary.Create<string, Container>(StringComparer.Ordinal);

    private long _clockMs;
    private long _bytes;

    /// <summary>The number of containers.</summary>
    public int Count => _containers.Count;

    /// <inheritdoc/>
    public ulong StateHash { get; private set; }

    long IStateMachine.StateBytes => _bytes;

    bool IStateMachine.MayGrow(ReadOnlyMemory<byte> command) => ContainerFrame.AddsData(command)
        && !(ContainerFrame.Read(command, out _) is { } frame && OnlyOverwrites(frame));

    MachineAbilities IStateMachine.Abilities => new()
    {
        Hashed = this,
        IsBuiltIn = true,
        FloorLevel = 1,                         // queues, counters, and entries with a time to live
        Measure = _ => new(_bytes),
        CostOf = command =>
            new((ContainerFrame.Read(command, out _)?.Blobs.Count ?? 0) * (Container.ItemOverhead / 2L), 0),
        DropState = () => _containers = _containers.Clear(),
        // Only a command removes expired entries, and a full state may get none.
        RemoveExpired = clockMs => _expiring.Count > 0 && _expiring.Min is var (endMs, name) && endMs <= clockMs
            ? new Tick(name).ToBytes()
            : default,
    };

    /// <inheritdoc/>
    public int LevelOf(ReadOnlyMemory<byte> command) => ContainerFrame.LevelOf(command);

    /// <inheritdoc/>
    public ReadOnlyMemory<byte> Apply(CommandContext context, ReadOnlyMemory<byte> command)
    {
        _clockMs = Math.Max(_clockMs, context.ClockMs);
        _index = context.Index;
        var bytes = Answer(command, frame =>
        {
            RemoveExpired(frame.Blobs.Count);
            if (ContainerCommand.Of(frame) is not { } known)
                return ContainerFrame.Refused($"this node does not know the command {frame.Op}");
            var answer = Apply(known, context.Index);
            Report(known, answer);
            return answer;
        });
        Publish();
        return bytes;
    }

    /// <inheritdoc/>
    public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query) =>
        Answer(query, frame => WithExpiry(Ask(frame), frame));

    /// <inheritdoc/>
    public IMachineImage Capture() => new ContainerImage(_containers, _clockMs);

    /// <inheritdoc/>
    /// <exception cref="InvalidDataException">The bytes are not a valid image. The state has not changed.</exception>
    public void Restore(Stream image) => Restore(image, 0);

    /// <inheritdoc/>
    /// <exception cref="InvalidDataException">The bytes are not a valid image. The state has not changed.</exception>
    public void Restore(Stream image, long index)
    {
        (_containers, _clockMs) = ContainerImage.Read(image);
        StateHash = Protocol.FieldHash.Sum(_containers, named => HashOf(named.Key, named.Value));
        _bytes = _containers.Values.Sum(BytesOf);
        _expiring.Clear();
        foreach (var (name, container) in _containers)
            AddExpiry(name, container);
        Changes?.Restored(index);
    }

    private static long BytesOf(Container? container) => container?.Bytes + Container.ItemOverhead ?? 0;

    private static ulong HashOf(string name, Container? container) =>
        container is null ? 0 : Protocol.FieldHash.Empty.And(name).And(container.Kind).And(container.Hash).Value;

    private static ReadOnlyMemory<byte> Answer(ReadOnlyMemory<byte> bytes, Func<ContainerFrame, ContainerFrame> answer)
    {
        if (ContainerFrame.Read(bytes, out var problem) is not { } frame)
            return ContainerFrame.Refused(problem).ToBytes();
        return (ContainerLimits.NameProblem(frame.Text) is { } wrong
            ? ContainerFrame.Refused(wrong)
            : answer(frame)).ToBytes();
    }

    /// <summary>Whether each value of a command replaces one that is at least as large.</summary>
    private bool OnlyOverwrites(ContainerFrame frame) => (ContainerCommand.Of(frame), Find(frame.Text)) switch
    {
        (SetValue set, ValueContainer old) => set.Value.Length <= old.Value.Length,
        (SetValueIf set, ValueContainer old) => set.Value.Length <= old.Value.Length,
        (SetKeys set, DictionaryContainer old) => set.Pairs.Chunk(2)
            .All(pair => pair[1].Length <= old.ByKey.GetValueOrDefault(pair[0])?.Value.Length),
        (Replace replace, ListContainer old) =>
            replace.At.In(old.Items.Count) is { } place && replace.Item.Length <= old.Items[place].Length,
        _ => false,
    };

    private ContainerFrame Apply(ContainerCommand command, long index) => command switch
    {
        SetValue set => On<ValueContainer>(set, _ =>
            Until(set.LiveMs, end => Write(set, new ValueContainer(index, Copy(set.Value), end)))),
        SetValueIf set => On<ValueContainer>(set, old => (old?.WrittenAt ?? 0) == set.IfIndex
            ? Write(set, new ValueContainer(index, Copy(set.Value)))
            : ContainerFrame.Done(0, old?.WrittenAt ?? 0)),
        AddToValue add => On<ValueContainer>(add, old => Add(add, old, index)),
        DeleteValue delete => On<ValueContainer>(delete, old => Drop(delete, old)),
        SetKeys set => On<DictionaryContainer>(set, old =>
            Until(set.LiveMs, end => SetAll(set, old, set.Pairs, index, end))),
        AddKey add => On<DictionaryContainer>(add, old => old?.Find(add.Key, _clockMs) is null
            ? Until(add.LiveMs, end => SetAll(add, old, [add.Key, add.Value], index, end))
            : ContainerFrame.Done(0, 0)),
        RemoveKey remove => On<DictionaryContainer>(remove, old => Remove(remove, old, index)),
        Append append => On<ListContainer>(append, old => Extend(append, old ?? ListContainer.Empty, index)),
        Replace replace => On<ListContainer>(replace, old => replace.At.In(old?.Items.Count ?? 0) is { } place
            ? Write(replace, old!.Replace(place, Copy(replace.Item), index))
            : ContainerFrame.Done(0, 0)),
        RemoveAt remove => On<ListContainer>(remove, old => remove.At.In(old?.Items.Count ?? 0) is { } place
            ? Write(remove, old!.RemoveAt(place, index), old.Items[place])
            : ContainerFrame.Done(0, 0)),
        Clear clear => Find(clear.Name) is var any && any is ValueContainer or LockContainer
            ? ContainerFrame.Refused($"{clear.Name} is {any.Kind}")
            : Drop(clear, any),
        Tick => ContainerFrame.Done(1, _clockMs),
        _ => ApplyToLock(command, index),
    };

    private ContainerFrame Ask(ContainerFrame query) => query switch
    {
        { Op: ContainerOp.GetValue } => On<ValueContainer>(query.Text, old => Stored(old?.Value, old?.WrittenAt ?? 0)),
        { Op: ContainerOp.GetKey, Blobs: [var key] } => On<DictionaryContainer>(query.Text, old =>
            old?.Find(key, _clockMs) is { } item ? Stored(item.Value, item.WrittenAt) : Stored(null, 0)),
        { Op: ContainerOp.GetAt, Numbers: [var at, var fromEnd] } => On<ListContainer>(query.Text, old =>
            new ListPlace(at, fromEnd != 0).In(old?.Items.Count ?? 0) is { } place
                ? Stored(old!.Items[place], old.WrittenAt)
                : Stored(null, 0)),
        { Op: ContainerOp.Length } => Length(query),
        {
            Op: ContainerOp.PageOfItems or ContainerOp.PageOfKeys or ContainerOp.PageOfValues,
            Numbers: [var from, var limit]
        } =>
            On<DictionaryContainer>(query.Text, old => ContainerPage.Of(old, query.Op, from, limit, _clockMs)),
        { Op: ContainerOp.PageOfList, Numbers: [var from, var limit] } =>
            On<ListContainer>(query.Text, old => ContainerPage.Of(old, from, limit)),
        { Op: ContainerOp.Holder } => On<LockContainer>(query.Text, Holder),
        _ => ContainerFrame.Refused($"this node does not know the query {query.Op}"),
    };

    private ContainerFrame On<T>(ContainerCommand command, Func<T?, ContainerFrame> answer)
        where T : Container => On(command.Name, answer);

    /// <summary>Handles a request for a container. Refuses it if the container has another kind.</summary>
    private ContainerFrame On<T>(string name, Func<T?, ContainerFrame> answer)
        where T : Container =>
        Find(name) is { } container and not T
            ? ContainerFrame.Refused($"{name} is {container.Kind}")
            : answer(Find(name) as T);

    /// <summary>Stores a container, or removes it if it is empty.</summary>
    /// <param name="command">The command, which has the container's name.</param>
    /// <param name="container">The container.</param>
    /// <param name="value">The value in the answer, or null.</param>
    private ContainerFrame Write(ContainerCommand command, Container container, ReadOnlyMemory<byte>? value = null)
    {
        if (!container.IsEmpty && !_containers.ContainsKey(command.Name)
            && _containers.Count >= ContainerLimits.MaxContainers && !MakeRoom())
        {
            return ContainerFrame.Refused($"there are {ContainerLimits.MaxContainers} containers already");
        }

        Store(command.Name, container.IsEmpty ? null : container);
        return ContainerFrame.Done([1, container.WrittenAt], value is { } bytes ? [bytes] : []);
    }

    // Removes expired locks without waiting owners. They stay until there are too many containers.
    private bool MakeRoom()
    {
        var over = _containers.Where(c => c.Value.IsOver(_clockMs)
            || (c.Value is LockContainer held && !IsHeld(held) && FirstInQueue(held) is null));
        foreach (var (name, _) in over)
            Store(name, null);
        return _containers.Count < ContainerLimits.MaxContainers;
    }

    private ContainerFrame Drop(ContainerCommand command, Container? old)
    {
        Store(command.Name, null);
        return ContainerFrame.Done(old is null ? 0 : 1);
    }

    private ContainerFrame Add(AddToValue command, ValueContainer? old, long index)
    {
        if ((old is null ? 0 : WholeNumber.Read(old.Value)) is not { } before)
            return ContainerFrame.Refused($"{command.Name} is not a 64-bit integer");
        var sum = (Int128)before + command.Amount;
        if (sum < long.MinValue || sum > long.MaxValue)
            return ContainerFrame.Refused($"{command.Name} is {before}; adding {command.Amount} would exceed 64 bits");
        var json = WholeNumber.Write((long)sum);
        return Write(command, new ValueContainer(index, json, old?.UntilMs ?? Container.Never), json);
    }

    private ContainerFrame SetAll(
        ContainerCommand command, DictionaryContainer? old, IReadOnlyList<ReadOnlyMemory<byte>> pairs, long index,
        long untilMs)
    {
        var merged = old ?? DictionaryContainer.Empty;
        for (var i = 0; i < pairs.Count; i += 2)
            merged = merged.With(Copy(pairs[i]), Copy(pairs[i + 1]), index, untilMs, _clockMs);
        return merged.Length(_clockMs) > ContainerLimits.MaxItems
            ? TooMany(command)
            : Write(command, merged with { WrittenAt = index });
    }

    private ContainerFrame Remove(RemoveKey command, DictionaryContainer? old, long index) =>
        old?.Find(command.Key, _clockMs) is { } item
            ? Write(command, old.Without(item, index), item.Value)
            : ContainerFrame.Done(0, 0);

    private ContainerFrame Extend(Append command, ListContainer old, long index) =>
        old.Items.Count + command.Items.Count > ContainerLimits.MaxItems
            ? TooMany(command)
            : Write(command, old.Append(command.Items.Select(Copy), index));

    private ContainerFrame Length(ContainerFrame query) => Find(query.Text) switch
    {
        null => ContainerFrame.Done(0),
        DictionaryContainer dictionary => ContainerFrame.Done(dictionary.Length(_clockMs)),
        ListContainer list => ContainerFrame.Done(list.Items.Count),
        var other => ContainerFrame.Refused($"{query.Text} is {other.Kind}"),
    };

    private static ContainerFrame Stored(ReadOnlyMemory<byte>? value, long index) =>
        value is { } bytes ? ContainerFrame.Done([index], [bytes]) : ContainerFrame.Done(0);

    private static ContainerFrame TooMany(ContainerCommand command) =>
        ContainerFrame.Refused($"{command.Name} would have more than {ContainerLimits.MaxItems} items");

    // This copies the bytes, because the command can be a slice of a much larger buffer, which would stay in memory.
    private static ReadOnlyMemory<byte> Copy(ReadOnlyMemory<byte> bytes) => bytes.ToArray();
}
