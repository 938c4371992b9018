namespace Raft.Specs.Tools.Measure;

/// <summary>Three servers with the <see cref="Invoices"/>. An operator's jobs return the seconds that count.</summary>
internal interface IBulkSide : IAsyncDisposable
{
    string Name { get; }

    Task Start();

    /// <inheritdoc cref="InvoiceService.Repeat"/>
    Task<long> Call(InvoiceCall kind, long from, long to);

    /// <summary>Saves all changes, and waits until no server works any more.</summary>
    Task Settle();

    Task<double> BackUp();

    Task<double> Export();

    /// <summary>Turns the cents into an amount, beside other writes. It ends when the old values are erased.</summary>
    Task<double> Migrate();

    Task<double> BuildIndex();
}
