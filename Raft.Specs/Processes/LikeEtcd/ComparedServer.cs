using System.Collections;
using Google.Protobuf;
using Google.Protobuf.Reflection;
using Raft.Host.Etcd.Protocol;
using SortTarget = Raft.Host.Etcd.Protocol.RangeRequest.Types.SortTarget;

namespace Raft.Specs.Processes.LikeEtcd;

/// <summary>
/// One side of a comparison. The two sides have other revisions for the same changes. So requests and compared
/// responses have the number of a revision in its place: 1 for the first one of the run.
/// </summary>
/// <param name="nodes">Its nodes.</param>
internal sealed class ComparedServer(Endpoint[] nodes)
{
    private const long FarAhead = 1_000_000;

    private readonly List<long> _revisions = [];

    /// <summary>The number of the present revision.</summary>
    public long Now => _revisions.Count;

    public Endpoint Node(int any) => nodes[any % nodes.Length];

    /// <summary>Records the revision in the header of a response.</summary>
    public void Record(ResponseHeader header)
    {
        if (header.Revision > _revisions.LastOrDefault())
            _revisions.Add(header.Revision);
    }

    /// <summary>A copy of a request with the revisions of this side.</summary>
    public T Own<T>(T request)
        where T : IMessage<T> => Replace(request.Clone(), number =>
        number <= 0 ? number : number <= Now ? _revisions[(int)number - 1] : _revisions[^1] + FarAhead);

    /// <summary>A response as text, with numbers. A revision that no change had becomes negative.</summary>
    public string Text(IMessage response) => Replace(response, revision =>
        revision == 0 ? 0 : _revisions.BinarySearch(revision) is >= 0 and var at ? at + 1 : -revision).ToString()!;

    /// <summary>Removes the order of items that are equal in the sorted field: etcd does not define it.</summary>
    public static void Tidy(RangeRequest request, RangeResponse response)
    {
        if (request.SortTarget == SortTarget.Key)
            return;
        KeyValue[] tidy =
        [
            .. response.Kvs.Select(item => request.SortTarget switch
            {
                SortTarget.Version => new KeyValue { Version = item.Version },
                SortTarget.Create => new KeyValue { CreateRevision = item.CreateRevision },
                SortTarget.Mod => new KeyValue { ModRevision = item.ModRevision },
                _ => new KeyValue { Value = item.Value },
            }),
            .. response.Kvs.Where(_ => !response.More).OrderBy(item => item.Key.ToBase64(), StringComparer.Ordinal),
        ];
        response.Kvs.Clear();
        response.Kvs.Add(tidy);
    }

    /// <summary>The same for the reads of a transaction. Their headers may have a revision in a gap.</summary>
    public void Tidy(TxnRequest request, TxnResponse response)
    {
        foreach (var (sent, one) in (response.Succeeded ? request.Success : request.Failure).Zip(response.Responses))
        {
            if ((one.ResponseRange?.Header ?? one.ResponseDeleteRange?.Header) is { } header)
                header.Revision = _revisions.FindLast(revision => revision <= header.Revision);
            if (one.ResponseRange is { } read)
                Tidy(sent.RequestRange, read);
            if (one.ResponseTxn is not { } nested)
                continue;
            nested.Header = null;
            Tidy(sent.RequestTxn, nested);
        }
    }

    private static T Replace<T>(T message, Func<long, long> revisionOf)
        where T : IMessage
    {
        if (message is ResponseHeader header)
            (header.ClusterId, header.MemberId, header.RaftTerm) = (0, 0, 0);
        foreach (var field in message.Descriptor.Fields.InFieldNumberOrder())
        {
            switch (field.Accessor.GetValue(message))
            {
                case long revision and not 0 when field.Name.EndsWith("revision", StringComparison.Ordinal):
                    field.Accessor.SetValue(message, revisionOf(revision));
                    break;
                case IMessage inner:
                    Replace(inner, revisionOf);
                    break;
                case IList list when field.FieldType == FieldType.Message:
                    foreach (IMessage inner in list)
                        Replace(inner, revisionOf);
                    break;
            }
        }

        return message;
    }
}
