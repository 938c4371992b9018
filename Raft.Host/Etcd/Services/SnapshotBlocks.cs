using System.Security.Cryptography;
using Google.Protobuf;
using Grpc.Core;
using Raft.Actors.Protocol;
using Raft.Host.Etcd.Protocol;

namespace Raft.Host.Etcd;

/// <summary>
/// Sends a backup as etcd sends a snapshot: its length is a multiple of 512, and its SHA-256 follows. Clients write all
/// of it to a file, and check the hash.
/// </summary>
/// <param name="responses">Gets the blocks.</param>
internal sealed class SnapshotBlocks(IServerStreamWriter<SnapshotResponse> responses) : SimpleStream
{
    private const int Alignment = 512;

    private readonly IncrementalHash _hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
    private long _length;
    private long _sent;

    public override bool CanWrite => true;

    public override long Length => _length;

    public override long Position => _sent;

    /// <summary>Sets the length of the backup, before its first byte.</summary>
    public void Begin(long length) => _length = (length + Alignment - 1) / Alignment * Alignment;

    /// <summary>Sends what is missing of the last 512 bytes, and the hash.</summary>
    public async Task End()
    {
        if (_sent < _length)
            await WriteAsync(new byte[_length - _sent]);
        await Send(_hash.GetHashAndReset());
    }

    public override async ValueTask WriteAsync(
        ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        _hash.AppendData(buffer.Span);
        _sent += buffer.Length;
        await Send(buffer);
    }

    public override Task WriteAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        WriteAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    protected override void Dispose(bool disposing)
    {
        _hash.Dispose();
        base.Dispose(disposing);
    }

    private Task Send(ReadOnlyMemory<byte> block) => responses.WriteAsync(new SnapshotResponse
    {
        RemainingBytes = (ulong)(_length - _sent),
        Blob = ByteString.CopyFrom(block.Span),
        Version = MaintenanceCalls.ApiVersion,
    });
}
