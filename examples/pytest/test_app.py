"""Fails until app.py calls producer.flush() instead of producer.poll(0)."""


def test_no_order_is_lost(faultline):
    # Without `faults`, Faultline tries every kind of fault.
    faultline.app("python3 app.py", reads="orders", writes="invoices", faults="kill")
