using System.Diagnostics.CodeAnalysis;
using Akka.Actor;
using Akka.Coordination;
using Raft.Actors.Configuration;
using Raft.Actors.Protocol;
using Raft.Actors.Replicated;

namespace Raft.Actors.Leases;

/// <summary>
/// A lease of Akka.Coordination that a Raft group stores. It is the lock with the same name in the group's
/// <see cref="ReplicatedContainers"/>. The split-brain resolver, a cluster singleton and sharding can use it, with
/// <c>lease-class = "Raft.Actors.Leases.RaftLease, Raft.Actors"</c>.
/// </summary>
/// <remarks>
/// The lease expires by the cluster's clock, <c>heartbeat-timeout</c> after the last renewal. The owner measures this
/// time from the start of its request and subtracts the clock drift. So <see cref="CheckLease"/> returns false before
/// another owner can get the lease.
/// </remarks>
[SuppressMessage(
    "Design", "CA1001", Justification = "Akka never disposes of leases. The semaphore has no wait handle.")]
public sealed class RaftLease : Lease
{
    private readonly ActorSystem _system;
    private readonly LeaseSource _source;
    private readonly SemaphoreSlim _turn = new(1);
    private volatile HeldLock? _held;
    private LockOwner? _owner;                  // outlives the client, which changes when the node restarts
    private CancellationTokenRegistration _watch;

    /// <summary>Creates the lease. <see cref="LeaseProvider"/> calls this.</summary>
    /// <param name="settings">The lease's name, owner, timeouts and configuration.</param>
    /// <param name="system">The actor system that uses the lease.</param>
    /// <exception cref="RaftConfigException">A setting is not valid.</exception>
    public RaftLease(LeaseSettings settings, ActorSystem system)
        : base(settings) => (_system, _source) = (system, LeaseSource.Create(settings.LeaseConfig));

    /// <summary>
    /// The fencing token if this owner has the lease, otherwise null. Each new owner gets a higher token. The protected
    /// resource should refuse a request with a lower token than it has seen.
    /// </summary>
    public long? Token => _held is { IsValid: true } held ? held.Token : null;

    /// <summary>Whether this owner has the lease for certain. This is a local check without a message.</summary>
    public override bool CheckLease() => _held is { IsValid: true };

    /// <summary>Acquires the lease if it is free, and then renews it.</summary>
    /// <returns>True if this owner has the lease, false if another owner has it.</returns>
    /// <exception cref="LeaseException">
    /// The cluster has not confirmed whether this owner has the lease. Try again.
    /// </exception>
    public override async Task<bool> Acquire()
    {
        await _turn.WaitAsync().ConfigureAwait(false);
        try
        {
            if (CheckLease())
                return true;
            var times = Settings.TimeoutSettings;
            var asked = await Lock().TryAcquire(times.HeartbeatTimeout).ConfigureAwait(false);
            switch (asked.Value)
            {
                case LockAnswer.Taken: return false;
                case LockAnswer.Held { Grant: { IsValid: true } grant }:
                    _held = Lock().Keep(grant, times.HeartbeatTimeout, times.HeartbeatInterval);
                    return true;
                default: throw Problem("acquired", asked.Outcome);
            }
        }
        finally
        {
            _turn.Release();
        }
    }

    /// <summary>
    /// Acquires the lease, and calls a callback once if the lease may be lost. A later callback replaces this one, and
    /// a release removes it.
    /// </summary>
    /// <param name="leaseLostCallback">
    /// Gets the reason, a <see cref="LeaseTimeoutException"/>. It is never called before the task completes.
    /// </param>
    public override Task<bool> Acquire(Action<Exception> leaseLostCallback)
    {
        var acquired = Acquire();
        acquired.ContinueWith(
            done =>
            {
                if (done.Result)                // otherwise there can still be an earlier lease, which is lost
                    Watch(leaseLostCallback);
            },
            CancellationToken.None, TaskContinuationOptions.OnlyOnRanToCompletion, TaskScheduler.Default);
        return acquired;
    }

    /// <summary>Releases the lease, so that another owner can get it at once.</summary>
    /// <returns>True: this owner does not have the lease any more.</returns>
    /// <exception cref="LeaseException">
    /// The cluster has not confirmed whether the lease is released. This owner does not use it any more, and it expires
    /// in the cluster.
    /// </exception>
    public override async Task<bool> Release()
    {
        await _turn.WaitAsync().ConfigureAwait(false);
        try
        {
            // Without a valid lease the token does not matter: a request with an unknown outcome may have acquired it.
            var released = await (_held is { IsValid: true } held ? held.Release() : Lock().ReleaseAny())
                .ConfigureAwait(false);
            _held = null;
            return released.IsCommitted ? true : throw Problem("released", released.Outcome);
        }
        finally
        {
            _turn.Release();
        }
    }

    private void Watch(Action<Exception> lost)
    {
        if (_held is not { } held)
            return;
        lock (_turn)
        {
            _watch.Dispose();
            _watch = held.Ended.Register(() =>
            {
                if (held.LostBecause is { } reason)
                    lost(new LeaseTimeoutException(reason));
            });
        }
    }

    private ReplicatedLock Lock()
    {
        var client = _source.Client(_system);
        var containers = new ContainerClient(
            client, Settings.TimeoutSettings.OperationTimeout, json: null, LockRenewer.Of(client),
            _source.MaxClockDrift);
        return new ReplicatedLock(containers, Settings.LeaseName, Settings.OwnerName, _source.MaxClockDrift)
        {
            State = _owner ??= containers.Locks.Owners.Of(Settings.LeaseName, Settings.OwnerName),
        };
    }

    private LeaseException Problem(string what, CommandAnswer outcome)
    {
        var text = $"it is unknown whether the lease {Settings.LeaseName} is {what}: {outcome}";
        return outcome is CommandAnswer.Refused ? new LeaseException(text) : new LeaseTimeoutException(text);
    }
}
