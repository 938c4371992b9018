using Raft.Actors.Client;
using Raft.Actors.Protocol;

namespace Raft.Host.Migration;

/// <summary>
/// Reads a backup in one pass, from a file or from the network, so that an export needs no copy of it. After
/// <see cref="ReadRecord"/> the stream is the image, whose checksum it computes on the way.
/// </summary>
/// <param name="read">Reads the next bytes. It returns 0 at the end.</param>
/// <param name="length">The number of bytes, at most.</param>
internal sealed class BackupStream(Func<Memory<byte>, int> read, long length) : SimpleStream
{
    private readonly byte[] _buffer = new byte[256 << 10];
    private Memory<byte> _unread;
    private long _position, _length = length;
    private uint _checksum, _expected;

    /// <summary>Gets the number of bytes of each read.</summary>
    public Action<long>? Progress { get; set; }

    public override bool CanRead => true;

    public override long Length => _length;

    public override long Position => _position;

    /// <exception cref="InvalidDataException">The bytes do not begin like a backup.</exception>
    public LedgerSnapshot ReadRecord()
    {
        var record = Backup.RecordOf(this);
        (_position, _length, _checksum, _expected) = (0, record.Snapshot.SizeBytes, 0, record.Snapshot.Checksum);
        return record;
    }

    /// <summary>Reads the rest of the image, and checks all of it.</summary>
    /// <exception cref="InvalidDataException">It is damaged or incomplete.</exception>
    public void CheckImage()
    {
        CopyTo(Null);
        if (_position != _length || _checksum != _expected)
            throw new InvalidDataException("the backup is damaged: "
                + (_position != _length ? "its end is missing" : "the checksum of the image is wrong"));
    }

    public override int Read(Span<byte> buffer)
    {
        if (_unread.IsEmpty && _position < _length)
            _unread = _buffer.AsMemory(0, read(_buffer));
        var count = (int)Math.Min(Math.Min(buffer.Length, _unread.Length), _length - _position);
        _unread.Span[..count].CopyTo(buffer);
        _checksum = Crc32C.Append(_checksum, buffer[..count]);
        (_unread, _position) = (_unread[count..], _position + count);
        Progress?.Invoke(count);
        return count;
    }
}
