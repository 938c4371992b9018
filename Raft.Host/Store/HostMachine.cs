using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Actors.Replicated;
using Raft.Actors.Store;
using Raft.Host.Security;
using Raft.Host.Users;

namespace Raft.Host.Store;

/// <summary>
/// The state machine of Raft.Host: the keys, the users, the quotas, and the locks for leases of Akka.Coordination. The
/// first two bytes of a command show what it is for. An image without users and locks has only the keys, as in the
/// first version.
/// </summary>
/// <param name="keys">The keys and their values.</param>
/// <param name="view">Gets the users for requests.</param>
internal sealed class HostMachine(KeyValueMachine keys, UserView view) : IDurableStateMachine, IHashedState
{
    /// <summary>The highest feature level that the keys, the users and the locks know.</summary>
    public const int KnownLevel = StoreLimits.KnownLevel;

    private const byte Mark = UserJson.Mark;

    private readonly QuotaEnforcer _quotas = new(keys);

    // Only the keys can rest on the disk. Users and locks are few: each snapshot has all of them. These are the ones at
    // the last commit of the keys.
    private HostImage _committed = new(null, null);
    private ContainerMachine _locks = new();
    private UserList _users = UserList.Empty;
    private long _clockMs;
    private ulong _quotasHash;

    /// <summary>
    /// The change of users or of locks in an entry of the log, as text; null if the entry is for keys.
    /// </summary>
    public static string? TextOf(ReadOnlyMemory<byte> command)
    {
        if (IsForUsers(command))
            return Decode(command)?.Text() ?? "a change of users that this version cannot read";
        return ContainerFrame.IsForLock(command) ? "a change of locks" : null;
    }

    private static UserCommand? Decode(ReadOnlyMemory<byte> command) => UserJson.Read(command.Span[1..]);

    private static bool IsForKeys(ReadOnlyMemory<byte> command) =>
        !IsForUsers(command) && !ContainerFrame.IsForLock(command);

    private static bool IsForUsers(ReadOnlyMemory<byte> command) => command.Length > 0 && command.Span[0] == Mark;

    public ReadOnlyMemory<byte> Apply(CommandContext context, ReadOnlyMemory<byte> command)
    {
        if (ContainerFrame.IsForLock(command))
            return _locks.Apply(context, command);
        if (!IsForUsers(command))
        {
            // Only tokens that expire need the time.
            if (_users.FirstEndMs is not null)
                view.SetClock(_clockMs = context.ClockMs);
            return _quotas.Apply(context, command);
        }
        var outcome = UserOutcome.Done;
        var change = Decode(command);
        if (change is UserCommand.SetQuota set)
            _quotas.Set(set.Prefix, set.Bytes);
        else
            (_users, outcome) = _users.After(change, context.ClockMs);
        Publish(context.ClockMs);
        return new[] { (byte)outcome };
    }

    public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query) =>
        ContainerFrame.IsForLock(query) ? _locks.Query(query) : keys.Query(query);

    public int Level => KnownLevel;

    public long UncommittedBytes => ((IDurableStateMachine)keys).UncommittedBytes;

    /// <summary>The first version had neither users and quotas nor locks.</summary>
    public int LevelOf(ReadOnlyMemory<byte> command)
    {
        if (IsForUsers(command))
            return Decode(command)?.Level ?? int.MaxValue;
        return ContainerFrame.IsForLock(command)
            ? Math.Max(1, _locks.LevelOf(command))
            : keys.LevelOf(command);
    }

    public long StateBytes => keys.StateBytes;

    public ulong StateHash =>
        new FieldHash(keys.StateHash).And(_users.StateHash).And(_quotasHash).And(_locks.StateHash).Value;

    MachineAbilities IStateMachine.Abilities
    {
        get
        {
            var ofKeys = ((IStateMachine)keys).Abilities.Only(IsForKeys);
            return ofKeys with
            {
                Hashed = this,
                HasRights = version => version == Access.OpenVersion ? !_users.NeedsTokens : version == _users.Version,
                ProtectsLater = command =>
                    IsForUsers(command) && Decode(command) is not (UserCommand.Publish or UserCommand.SetQuota),
                // Users and quotas have limits that keep them small, so they are not counted.
                Measure = movableBytes =>
                {
                    var memory = ofKeys.Measure!(movableBytes);
                    return memory with { Fixed = memory.Fixed + ((IStateMachine)_locks).StateBytes };
                },
            };
        }
    }

    /// <summary>
    /// Users and locks can be changed in a full store too: an operator may need them to delete keys. The number of
    /// locks has a limit.
    /// </summary>
    public bool MayGrow(ReadOnlyMemory<byte> command) =>
        !IsForUsers(command) && !ContainerFrame.IsForLock(command) && keys.MayGrow(command);

    public IMachineImage Capture() => new View(CaptureOthers(), keys.Capture());

    public long Open(string folder, long memoryBytes) => keys.Open(folder, memoryBytes);

    public IStateChanges? CaptureChanges(long index) =>
        keys.CaptureChanges(index) is { } changes ? new Changes(this, CaptureOthers(), changes) : null;

    public IMachineView OpenView() => new View(_committed, keys.OpenView());

    /// <inheritdoc/>
    /// <exception cref="InvalidDataException">The bytes are not the changes of this machine.</exception>
    public void Resume(Stream changes, long index) => Restore(changes, () => keys.Resume(changes, index));

    public void Dispose() => keys.Dispose();

    private HostImage CaptureOthers()
    {
        var users = _users.ToImage(_clockMs, [.. _quotas.All.Select(use => use.Quota)]);
        return new HostImage(users, _locks.Count == 0 ? null : _locks.Capture());
    }

    public void Restore(Stream image) => Restore(image, 0);

    /// <inheritdoc/>
    /// <exception cref="InvalidDataException">The bytes are not an image of this machine.</exception>
    public void Restore(Stream image, long index) => Restore(image, () => keys.Restore(image, index));

    private void Restore(Stream image, Action restoreKeys)
    {
        var (users, locks) = HostImage.Read(image);
        restoreKeys();
        _locks = locks;
        _users = UserList.Of(users);
        _quotas.Restore(users.Quotas ?? []);
        Publish(users.ClockMs);
        _committed = CaptureOthers();
    }

    private void Publish(long clockMs)
    {
        _clockMs = clockMs;
        _quotasHash = FieldHash.Sum(
            _quotas.All, use => FieldHash.Empty.And(use.Quota.Prefix).And(use.Quota.Bytes).Value);
        view.Quotas = [.. _quotas.All];
        view.Publish(_users, clockMs);
    }

    private sealed class Image(HostImage others, IMachineImage keys) : IMachineImage
    {
        public void WriteTo(Stream target)
        {
            others.WriteTo(target);
            keys.WriteTo(target);
        }
    }

    private sealed class View(HostImage others, IMachineView keys) : IMachineView
    {
        public void WriteTo(Stream target) => new Image(others, keys).WriteTo(target);

        public void Dispose() => keys.Dispose();
    }

    private sealed class Changes(HostMachine machine, HostImage others, IStateChanges keys) : IStateChanges
    {
        public long Since => keys.Since;

        public void WriteTo(Stream target) => new Image(others, keys).WriteTo(target);

        public void Commit()
        {
            keys.Commit();
            machine._committed = others;
        }

        public void Discard() => keys.Discard();
    }
}
