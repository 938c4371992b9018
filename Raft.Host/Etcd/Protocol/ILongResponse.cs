using Google.Protobuf;
using Raft.Actors.Store;

namespace Raft.Host.Etcd.Protocol;

/// <summary>
/// A response that can have too many items to be one object. They are converted while the client reads, by
/// <see cref="LongResponseWriter"/> or <see cref="ProtobufJson"/>.
/// </summary>
internal interface ILongResponse : IMessage
{
    /// <summary>The items in the place of its list of pairs, or null.</summary>
    IReadOnlyList<KeyVersion>? Items => null;

    /// <summary>Whether it has such items, or a response within it has.</summary>
    bool IsLong => Items is not null;
}

internal sealed partial class RangeResponse : ILongResponse
{
    public IReadOnlyList<KeyVersion>? Items { get; init; }
}

internal sealed partial class DeleteRangeResponse : ILongResponse
{
    public IReadOnlyList<KeyVersion>? Items { get; init; }
}

internal sealed partial class TxnResponse : ILongResponse
{
    public bool IsLong => Responses.Any(static one => one.IsLong);
}

internal sealed partial class ResponseOp : ILongResponse
{
    public ILongResponse? Inner => ResponseRange ?? ResponseDeleteRange ?? (ILongResponse?)ResponseTxn;

    public bool IsLong => Inner is { IsLong: true };
}
