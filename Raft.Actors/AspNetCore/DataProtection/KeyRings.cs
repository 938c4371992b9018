using Microsoft.AspNetCore.DataProtection.AuthenticatedEncryption;
using Microsoft.AspNetCore.DataProtection.KeyManagement;
using Microsoft.AspNetCore.DataProtection.KeyManagement.Internal;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;

namespace Raft.AspNetCore;

/// <summary>
/// Gives requests their keys. ASP.NET Core's own provider caches them for a day, and looks for an unknown key only in
/// its first two minutes. It also fails if a new key is due and cannot be stored. So requests get a new provider of
/// that kind after each change of the keys, and only <see cref="KeyRenewal"/> gets one that may create keys.
/// </summary>
/// <param name="services">The host's services.</param>
/// <param name="standard">The registration of ASP.NET Core's provider.</param>
internal sealed class KeyRings(IServiceProvider services, ServiceDescriptor standard) : IKeyRingProvider
{
    private static readonly TimeSpan KeyWait = TimeSpan.FromSeconds(5), CatchUpWait = TimeSpan.FromSeconds(1);

    private static readonly IOptions<KeyManagementOptions> ReadOnly =
        Options.Create(new KeyManagementOptions { AutoGenerateKeys = false });

    private readonly KeyRepository _keys = services.GetRequiredService<KeyRepository>();
    private readonly CancellationToken _started =
        services.GetRequiredService<IHostApplicationLifetime>().ApplicationStarted;

    private readonly Lock _catchingUp = new(), _deadline = new();
    private volatile Cached? _cached;
    private long _waitsUntilMs;
    private int _awaitedCount = -1;

    public IKeyRing GetCurrentKeyRing() =>
        _started.IsCancellationRequested || !_keys.Seen.IsEmpty ? new Ring(this) : new EmptyRing(_keys.Name);

    /// <summary>Creates a key if ASP.NET Core's policy and the application's options ask for one.</summary>
    public void Renew() => Create(services.GetRequiredService<IOptions<KeyManagementOptions>>()).GetCurrentKeyRing();

    /// <summary>Protects and unprotects a value with the key that a request would get, without any wait.</summary>
    public bool CanProtect()
    {
        try
        {
            byte[] value = [1];
            return Known()?.DefaultAuthenticatedEncryptor is { } key
                && key.Decrypt(key.Encrypt(value, value), value) is [1];
        }
        catch (Exception unusable) when (unusable is not OutOfMemoryException)
        {
            return false;
        }
    }

    private IKeyRingProvider Create(IOptions<KeyManagementOptions> options) =>
        (IKeyRingProvider)ActivatorUtilities.CreateInstance(services, standard.ImplementationType!, options);

    /// <summary>The keys that this node has seen, or null if there are none.</summary>
    /// <exception cref="InvalidOperationException">All are revoked, or cannot be decrypted.</exception>
    private IKeyRing? Known()
    {
        var count = _keys.Seen.Count;
        if (count == 0)
            return null;
        if (_cached is not { } cached || cached.Count != count)
            _cached = cached = new(count, Create(ReadOnly));
        return cached.Provider.GetCurrentKeyRing();
    }

    private IKeyRing ForProtecting()
    {
        var count = _keys.Seen.Count;
        try
        {
            if (Known() is { } ring)
                return ring;
        }
        catch (InvalidOperationException)
        {
            // After a revocation the leader creates the next key. Any other cause is thrown again below.
        }

        AwaitMoreThan(count);
        return Known() ?? throw new InvalidOperationException(
            $"This node has no Data Protection key yet. It gets one when the group {_keys.Name} is founded and has a "
            + "leader. If that takes long, see the problems of that group.");
    }

    /// <summary>All requests share one deadline, so a group that stays without a key does not tie up threads.</summary>
    private void AwaitMoreThan(int count)
    {
        long leftMs;
        lock (_deadline)
        {
            if (count > _awaitedCount)
                (_awaitedCount, _waitsUntilMs) = (count, Environment.TickCount64 + (long)KeyWait.TotalMilliseconds);
            leftMs = Math.Max(0, _waitsUntilMs - Environment.TickCount64);
        }

        SpinWait.SpinUntil(() => _keys.Seen.Count > count, TimeSpan.FromMilliseconds(leftMs));
    }

    /// <summary>
    /// A cookie can arrive a moment before its key. But anybody can send an unknown key's id, so only one request at a
    /// time waits for the leader.
    /// </summary>
    private IKeyRing? ForUnprotecting(Guid key)
    {
        var ring = Known();
        if (ring?.GetAuthenticatedEncryptorByKeyId(key, out _) is not null || !_catchingUp.TryEnter())
            return ring;
        try
        {
            _keys.CatchUp(CatchUpWait);
            return Known();
        }
        finally
        {
            _catchingUp.Exit();
        }
    }

    private sealed record Cached(int Count, IKeyRingProvider Provider);

    /// <summary>
    /// ASP.NET Core reads the default key's id before it listens, and usually before the node has started. That must
    /// neither wait, nor log an exception at each start.
    /// </summary>
    private sealed class EmptyRing(string group) : IKeyRing
    {
        public Guid DefaultKeyId => Guid.Empty;

        public IAuthenticatedEncryptor DefaultAuthenticatedEncryptor => throw new InvalidOperationException(
            $"The group {group} has no Data Protection key here yet. Protect data only after the host has started.");

        public IAuthenticatedEncryptor? GetAuthenticatedEncryptorByKeyId(Guid keyId, out bool isRevoked)
        {
            isRevoked = false;
            return null;
        }
    }

    /// <summary>The keys for one operation. Its first question shows whether it protects or unprotects.</summary>
    private sealed class Ring(KeyRings rings) : IKeyRing
    {
        private IKeyRing? _ring;

        public IAuthenticatedEncryptor? DefaultAuthenticatedEncryptor =>
            (_ring ??= rings.ForProtecting()).DefaultAuthenticatedEncryptor;

        public Guid DefaultKeyId => (_ring ??= rings.ForProtecting()).DefaultKeyId;

        public IAuthenticatedEncryptor? GetAuthenticatedEncryptorByKeyId(Guid keyId, out bool isRevoked)
        {
            isRevoked = false;
            return (_ring ??= rings.ForUnprotecting(keyId))?.GetAuthenticatedEncryptorByKeyId(keyId, out isRevoked);
        }
    }
}
